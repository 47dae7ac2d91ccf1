namespace Walrus.Cluster;

/// <summary>
/// A consumer group: its name among the groups of one topic. All its partitions have one owner, so that a consumer needs to be told to ask one node only.
/// </summary>
/// <param name="Topic">Whose entries it shares out.</param>
/// <param name="Name">Its name. Groups and cursors do not know each other, whatever they are called.</param>
internal readonly record struct GroupKey(TopicId Topic, CursorName Name) : IPeopleNamed
{
    /// <inheritdoc/>
    public string NameIn(ClusterMetadata state) => $"{Name} of {state.FindTopic(Topic)?.Name.Value ?? Topic.ToString()}";

    /// <summary>Topic and name with a slash between them.</summary>
    public override string ToString() => $"{Topic}/{Name}";
}

/// <summary>
/// Where calls to a group keep their order while they wait for its owner. Those for entries are apart: a partition that cannot be read sends them back, and
/// nothing else is to wait for that.
/// </summary>
/// <param name="Key">The group.</param>
/// <param name="IsForEntries">See <see cref="GroupQuestion.IsForEntries"/>.</param>
internal readonly record struct GroupGate(GroupKey Key, bool IsForEntries)
{
    /// <summary>The group's.</summary>
    public override string ToString() => Key.ToString();
}
