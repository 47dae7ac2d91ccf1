namespace Walrus.Cluster;

/// <summary>A call at a group's owner.</summary>
internal sealed class GroupTurn(GroupQuestion question, NodeId from, CancellationToken cancellation) : OwnerTurn<GroupQuestion, GroupAnswer>(question, cancellation)
{
    /// <summary>The node whose client it is.</summary>
    public NodeId From => from;

    /// <summary>Until when it waits for entries, by the group's clock.</summary>
    public TimeSpan Deadline { get; set; }
}
