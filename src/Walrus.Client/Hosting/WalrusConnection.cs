using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Client;

/// <summary>
/// The entry point for a program without dependency injection. It connects on first use, reconnects, and fails over between nodes. It is
/// thread-safe, so create one and share it.
/// </summary>
public sealed class WalrusConnection : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StallCheckInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MetadataMaxAge = TimeSpan.FromMinutes(1);

    private readonly WalrusProducer _sender;
    private readonly RecordProducer _producer;
    private volatile bool _hasFlushTimedOut;

    /// <summary>Creates a connection with the default options. See <see cref="WalrusOptions.ConnectionString"/>.</summary>
    /// <exception cref="ArgumentException">The connection string is invalid.</exception>
    public WalrusConnection(string connectionString)
        : this(new WalrusOptions { ConnectionString = connectionString })
    {
    }

    /// <summary>Creates a connection.</summary>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public WalrusConnection(WalrusOptions options)
        : this(options, failsWhileOffline: false)
    {
    }

    internal WalrusConnection(WalrusOptions options, bool failsWhileOffline)
    {
        ArgumentNullException.ThrowIfNull(options);
        (WalrusClientOptions client, WalrusProducerOptions producer) = options.Snapshot();
        producer.FailsWhileOffline = failsWhileOffline;
        RecordSerializers serializers = new(options.Json, options.Serializers);
        bool creates = options.CreateTopics;
        Log = options.LoggerFactory?.CreateLogger(typeof(WalrusClient).FullName!) ?? NullLogger.Instance;
        Admin = new WalrusClient(client);
        ScheduleRoutes schedules = new(Admin, MetadataMaxAge);
        _sender = new WalrusProducer(producer, new(FindTopicAsync, MetadataMaxAge));
        _producer = new RecordProducer(_sender, serializers, schedules, options.TimeProvider);
        Queues = new QueueConsumer(Admin, serializers, creates, Log);
        Reader = new RecordReader(Admin, serializers, creates, Log);

        Task<TopicState> FindTopicAsync(WalrusClient server, string topic, CancellationToken stop) =>
            RecordProducer.FindTopicAsync(server, topic, creates && !schedules.IsSchedule(topic), stop);
    }

    /// <summary>Produces records.</summary>
    public IRecordProducer Producer => _producer;

    /// <summary>Consumes queues.</summary>
    public IQueueConsumer Consumer => Queues;

    /// <summary>Reads topics without a group.</summary>
    public IRecordReader Reader { get; }

    /// <summary>Administers topics, groups and the cluster. The connection disposes it.</summary>
    public WalrusClient Admin { get; }

    internal RecordProducer Records => _producer;

    internal QueueConsumer Queues { get; }

    internal ILogger Log { get; }

    /// <summary>Waits up to 10 seconds for records in flight, whose tasks fail after that, and closes. Stop consumers first.</summary>
    public async ValueTask DisposeAsync()
    {
        await FlushAsync(CancellationToken.None).ConfigureAwait(false);
        await AbortAsync().ConfigureAwait(false);
    }

    /// <summary>Starts <see cref="DisposeAsync"/> without waiting for it.</summary>
    public void Dispose() => _ = DisposeAsync().AsTask();

    /// <summary>Closes without waiting for the records in flight.</summary>
    internal async ValueTask AbortAsync()
    {
        await _sender.DisposeAsync().ConfigureAwait(false);
        await Admin.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Closes the producer once a record has waited for 10 seconds, so that an outage cannot hold up a shutdown.</summary>
    internal async Task CloseProducerWhenStalledAsync(CancellationToken stopped)
    {
        while (!_hasFlushTimedOut)
        {
            await Task.Delay(StallCheckInterval, Admin.Time, stopped).ConfigureAwait(false);
            await FlushAsync(CancellationToken.None).ConfigureAwait(false);
        }

        await _sender.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for the records in flight at shutdown. After one timeout, it does not wait again.</summary>
    internal async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_hasFlushTimedOut)
        {
            return;
        }

        using CancellationTokenSource timeout = new(FlushTimeout, Admin.Time);
        Task flushing = _producer.FlushAsync(timeout.Token).WaitAsync(cancellationToken);
        await flushing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (flushing.IsCanceled)
        {
            _hasFlushTimedOut = true;
        }
    }
}
