using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>What the parts of one context's outbox share. Thread-safe.</summary>
internal sealed class OutboxServices
{
    private readonly IServiceProvider _services;
    private readonly Type _contextType;
    private readonly Lazy<WalrusConnection> _connection;

    public OutboxServices(IServiceProvider services, Type contextType)
    {
        _services = services;
        _contextType = contextType;

        // Nothing of Walrus is resolved here, because `dotnet ef` creates the context without a connection string for it.
        _connection = new(() => new(services.GetRequiredService<IOptions<WalrusOptions>>().Value, failsWhileOffline: true));
        Contexts = new ContextScopes(services, contextType);
        Table = new OutboxTable(Contexts);
        Commits = new CommitWatcher(this);
    }

    public ContextScopes Contexts { get; }

    public OutboxTable Table { get; }

    public CommitWatcher Commits { get; }

    public RejectedSizes Rejected { get; } = new();

    /// <summary>Why this instance's relay has last failed, or null if it has succeeded since.</summary>
    public string? RelayError { get; set; }

    /// <summary>Has an item if the table may have new records.</summary>
    public Channel<bool> Wakeups { get; } = Channel.CreateBounded<bool>(1);

    /// <summary>Has an item if failed records are due for a retry.</summary>
    public Channel<bool> Retries { get; } = Channel.CreateBounded<bool>(1);

    /// <summary>The application's connection would delay a shutdown for the records in flight, although their rows remain.</summary>
    public WalrusConnection Connection => _connection.Value;

    public RecordProducer Producer => Connection.Records;

    public WalrusClient Client => field ??= _services.GetRequiredService<WalrusClient>();

    public TimeProvider Time => Client.Time;

    public OutboxOptions Options => field ??= _services.GetRequiredService<IOptionsMonitor<OutboxOptions>>().Get(_contextType.FullName);

    public ILogger Log => field ??= Telemetry.LogOf(_services);

    public Meter? Meter => Telemetry.MeterOf(_services);

    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    public void WakeRelay() => Wakeups.Writer.TryWrite(true);
}
