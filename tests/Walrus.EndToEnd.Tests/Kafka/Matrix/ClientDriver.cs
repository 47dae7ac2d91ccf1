using System.Collections.Concurrent;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Runs one client library, and collects what it reports. Programs/drivers/README.md defines the operations.</summary>
internal abstract class ClientDriver : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ConcurrentQueue<ClientRecord>> _delivered = new(StringComparer.Ordinal);

    public string Version { get; protected set; } = "";

    /// <summary>The results of the sends so far.</summary>
    public ConcurrentQueue<SendResult> Results { get; } = new();

    /// <summary>What the library has logged.</summary>
    public abstract string Log { get; }

    /// <summary>The records that the consumer <paramref name="id"/> has delivered so far, in order.</summary>
    public ConcurrentQueue<ClientRecord> DeliveredBy(string id) => _delivered.GetOrAdd(id, static _ => new());

    public abstract void Read(string id, string servers, string topic, long offset);

    public abstract void Follow(string id, string servers, string topic);

    public abstract void Open(string servers, string topic);

    public abstract void Send(int partition, int number);

    public abstract ValueTask DisposeAsync();
}

/// <summary>The outcome of sending <paramref name="Number"/>. The offset is negative if the client reports none.</summary>
internal sealed record SendResult(int Partition, int Number, long Offset, string? Error);
