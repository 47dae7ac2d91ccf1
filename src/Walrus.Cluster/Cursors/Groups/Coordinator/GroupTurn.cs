namespace Walrus.Cluster;

/// <summary>A group request queued at its coordinator.</summary>
internal sealed class GroupTurn(GroupQuestion question, NodeId from, CancellationToken cancellation) : OwnerTurn<GroupQuestion, GroupAnswer>(question, cancellation)
{
    /// <summary>The node that the client is connected to.</summary>
    public NodeId From => from;

    /// <summary>The long-poll deadline, on the coordinator's clock.</summary>
    public TimeSpan Deadline { get; set; }
}
