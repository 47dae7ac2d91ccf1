namespace Walrus.Client.Producing;

/// <summary>How a producer finds a topic's partitions and partitioner, and for how long it uses the result.</summary>
internal sealed record TopicLookup(Func<WalrusClient, string, CancellationToken, Task<TopicState>> FindAsync, TimeSpan MaxAge)
{
    public static TopicLookup Default { get; } =
        new(static (server, topic, stop) => server.StateAsync(topic, stop), TimeSpan.FromMinutes(1));
}
