namespace Walrus.Cluster.Metadata;

/// <summary>
/// An immutable list of the topics that recent commands have changed, newest first. It lets a node compare two metadata versions without
/// visiting every topic. It is not stored.
/// </summary>
internal sealed class TopicChanges
{
    /// <summary>A list of this length starts again, which costs each observer one full comparison.</summary>
    internal const int LengthMax = 1024;

    private readonly TopicChanges? _previous;
    private readonly TopicId _topic;
    private readonly int _length;

    /// <summary>Starts a list that is unrelated to all others.</summary>
    public TopicChanges()
    {
    }

    private TopicChanges(TopicChanges previous, TopicId topic) => (_previous, _topic, _length) = (previous, topic, previous._length + 1);

    public TopicChanges Add(TopicId topic) => _length < LengthMax ? new TopicChanges(this, topic) : new TopicChanges();

    /// <summary>Returns the topics that were added after <paramref name="earlier"/>, or null if this list does not continue it.</summary>
    public SortedSet<TopicId>? Since(TopicChanges earlier)
    {
        SortedSet<TopicId> topics = [];
        TopicChanges change = this;
        for (; change._length > earlier._length; change = change._previous!)
        {
            _ = topics.Add(change._topic);
        }

        return change == earlier ? topics : null;
    }
}
