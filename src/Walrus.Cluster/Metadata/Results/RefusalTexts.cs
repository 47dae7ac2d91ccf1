namespace Walrus.Cluster;

/// <summary>User-facing messages for rejected metadata commands.</summary>
public static class RefusalTexts
{
    /// <summary>Returns the error message, without a final period, or an empty string on success.</summary>
    public static string Describe(MetadataResult result) => result.Refusal switch
    {
        MetadataRefusal.None => "",
        MetadataRefusal.Malformed => "the command cannot be read",
        MetadataRefusal.UnknownCommand => "this version of the cluster does not know the command",
        MetadataRefusal.UnknownCommandVersion => "this version of the cluster does not know the command's version",
        MetadataRefusal.NotFounded => "the cluster has not been founded yet",
        MetadataRefusal.WrongCluster => "this is another cluster",
        MetadataRefusal.InvalidConfiguration => "the configuration has a value outside its range",
        MetadataRefusal.ConfigurationChanged => $"the configuration was changed meanwhile and is at version {result.Version}",
        MetadataRefusal.InvalidValue => "a value is outside its range",
        MetadataRefusal.LevelTooLow => "the cluster may hold this only after its level was raised; upgrade all nodes, then raise the format level with `walrus-cli cluster level`",
        MetadataRefusal.AccessChanged => "users and grants were changed concurrently; try again",
        MetadataRefusal.NoAdministrator => "clients have to log in, and no administrator would be left; create another one first: `walrus-cli users create NAME --role admin`",
        MetadataRefusal.TooManyGrants => $"the cluster has {Limits.UsersMax} users or {Limits.GrantsMax} grants already",
        MetadataRefusal.UnknownNode => $"node {result.Node.Node} is not known",
        MetadataRefusal.NodeRemoved => $"node {result.Node.Node} was removed from the cluster; a node that comes back needs a new id and an empty data directory",
        MetadataRefusal.NodeNotActive => $"node {result.Node.Node} has not joined completely yet",
        MetadataRefusal.StaleIncarnation => $"node {result.Node.Node} is registered with incarnation {result.Node.Incarnation}",
        MetadataRefusal.NodeIdTaken => $"node id {result.Node.Node} belongs to another data directory; give each node an id of its own",
        MetadataRefusal.TooManyNodes => $"the cluster knows {Limits.ClusterNodesMax} nodes already",
        MetadataRefusal.NodeInUse => $"{result.Count} segments need node {result.Node.Node}; drain it first",
        MetadataRefusal.LastNode => $"node {result.Node.Node} is the last active node",
        MetadataRefusal.UnknownTopic => "the topic is not known",
        MetadataRefusal.PartitionCountDiffers => $"the topic exists with {result.Count} partitions",
        MetadataRefusal.InvalidPartitionCount => $"a topic has 1 to {Limits.TopicPartitionsMax} partitions",
        MetadataRefusal.TooManyTopics => $"the cluster has {Limits.ClusterTopicsMax} topics already",
        MetadataRefusal.TooManySegments => "the cluster has reached its limit of segments; shorten the retention or delete topics",
        MetadataRefusal.InternalTopic => "the topic is internal",
        MetadataRefusal.UnknownPartition => "the topic has no such partition",
        MetadataRefusal.UnknownSegment => "the partition has no such segment yet",
        MetadataRefusal.SegmentTrimmed => "the segment was trimmed",
        MetadataRefusal.SegmentSealed => $"the segment is sealed at {result.Segment?.SealedEnd}",
        MetadataRefusal.SegmentNotSealed => "the segment is not sealed",
        MetadataRefusal.WrongEpoch => $"the segment is in epoch {result.Segment?.Epoch}",
        MetadataRefusal.NotTheLeader => $"the segment is led by {result.Segment?.Leader}",
        MetadataRefusal.NotTheCoordinator => $"the segment is being sealed by {result.Segment?.Coordinator}",
        MetadataRefusal.EndBeforeBase => $"the end lies before the segment's base {result.Segment?.Base}",
        MetadataRefusal.LeaderNotReplica => $"leader {result.Node} is not among the replicas",
        MetadataRefusal.ReplicasChanged => $"the segment is held by {result.Segment?.Replicas}",
        MetadataRefusal.ReplicasDisjoint => "no node that holds the segment would remain a replica",
        _ => "it was refused",
    };
}
