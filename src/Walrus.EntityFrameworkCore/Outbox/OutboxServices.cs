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

    public OutboxServices(IServiceProvider services, Type contextType)
    {
        _services = services;
        _contextType = contextType;
        Contexts = new ContextScopes(services, contextType);
        Table = new OutboxTable(Contexts);
        Commits = new CommitWatcher(this);
    }

    public ContextScopes Contexts { get; }

    public OutboxTable Table { get; }

    public CommitWatcher Commits { get; }

    /// <summary>Has an item if the table may have new records.</summary>
    public Channel<bool> Wakeups { get; } = Channel.CreateBounded<bool>(1);

    /// <summary>Has an item if failed records are due for a retry.</summary>
    public Channel<bool> Retries { get; } = Channel.CreateBounded<bool>(1);

    // These are resolved on first use, because `dotnet ef` creates the context without a connection string for Walrus.
    public RecordProducer Producer => field ??= _services.GetRequiredService<WalrusConnection>().Records;

    public WalrusClient Client => field ??= _services.GetRequiredService<WalrusClient>();

    public TimeProvider Time => Client.Time;

    public OutboxOptions Options => field ??= _services.GetRequiredService<IOptionsMonitor<OutboxOptions>>().Get(_contextType.FullName);

    public ILogger Log => field ??= Telemetry.LogOf(_services);

    public Meter? Meter => Telemetry.MeterOf(_services);

    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    public WalrusConnection Connect() => new(_services.GetRequiredService<IOptions<WalrusOptions>>().Value);

    public void WakeRelay() => Wakeups.Writer.TryWrite(true);
}
