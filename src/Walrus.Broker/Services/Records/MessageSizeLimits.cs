using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Lets a native or HTTP append exceed <c>--max-frame-bytes</c> if its topic sets a larger <c>max.message.bytes</c>.</summary>
internal sealed class MessageSizeLimits(Func<ClusterMetadata> metadata, int frameBytes)
{
    /// <summary>
    /// The extra bytes that a frame may use for the command, the topic name and the numeric arguments before the payload.
    /// </summary>
    private const int CommandBytesMax = 1024;

    private volatile Largest _largest = new(Topics: null, frameBytes);

    /// <summary>
    /// Returns the largest request size that any topic allows, for a frame whose topic has not been parsed yet. Scans all topics after each
    /// metadata change, so call it only for large frames.
    /// </summary>
    public int OfAnyTopic()
    {
        ClusterMetadata state = metadata();
        Largest largest = _largest;
        if (!ReferenceEquals(largest.Topics, state.Topics))
        {
            _largest = largest = new Largest(state.Topics, state.Topics.Values.Select(Of).Append(frameBytes).Max());
        }

        return largest.Bytes;
    }

    /// <summary>The longest request that appends to <paramref name="topic"/>.</summary>
    public int Of(TopicName topic) => metadata().FindTopic(topic) switch
    {
        { IsMirror: false, Configuration.Extra.ScheduleTarget: { } target } => Of(metadata().FindTopic(target)),
        var other => Of(other),
    };

    private int Of(TopicMetadata? topic) =>
        (topic?.IsMirror == true ? BatchLimits.BytesMax : topic?.Configuration.Extra.MessageBytesMax) is { } bytes && bytes > frameBytes
            ? Math.Min(bytes, BatchLimits.BytesMax) + CommandBytesMax
            : frameBytes;

    private sealed record Largest(object? Topics, int Bytes);
}
