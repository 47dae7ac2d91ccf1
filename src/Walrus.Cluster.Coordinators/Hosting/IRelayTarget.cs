namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Executes encoded Kafka group and transaction requests, and returns the encoded response body. The Kafka front end implements it.
/// </summary>
internal interface IRelayTarget
{
    /// <summary>Executes a request that this node originates, at whichever node has its coordinator.</summary>
    ValueTask<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> frame);

    /// <summary>Executes a request that another node has forwarded. Returns null if it is malformed or unsupported.</summary>
    ValueTask<ReadOnlyMemory<byte>?> ExecuteRelayedAsync(
        RelayOrigin origin, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken);
}
