namespace Walrus.Client;

/// <summary>The individual broker requests that the streaming readers need from the client.</summary>
internal interface IReadRequests
{
    bool IsConnected { get; }

    Task<TopicState> StateAsync(string topic, CancellationToken cancellationToken = default);

    ValueTask<ReadOnlyMemory<byte>?> GetAsync(string topic, CancellationToken cancellationToken = default);

    Task<ReadBlock?> ReadBlockAsync(BlockRequest request, CancellationToken cancellationToken);
}
