namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>The operations that the matrix applies to both Walrus and Apache Kafka. Nodes are named by their broker IDs.</summary>
internal interface IMatrixCluster : IAsyncDisposable
{
    string Servers { get; }

    string Logs { get; }

    Task StartAsync();

    /// <summary>Creates a topic on all nodes whose segments roll over every few seconds of traffic.</summary>
    Task CreateRollingTopicAsync(string topic, int partitions);

    /// <summary>True after a partition's second rollover.</summary>
    Task<bool> HasRolledOverAsync(string topic, int partition);

    /// <summary>Starts to move all leaders and replicas off a node, which keeps running.</summary>
    Task DrainAsync(int node);

    /// <summary>Returns when all partitions are fully replicated again.</summary>
    Task UndrainAsync(int node);

    Task KillAsync(int node);

    /// <summary>Returns when all partitions are fully replicated again.</summary>
    Task RestartAsync(int node);
}
