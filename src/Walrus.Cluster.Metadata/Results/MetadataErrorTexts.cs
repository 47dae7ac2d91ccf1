using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>User-facing messages for rejected metadata commands.</summary>
public static class MetadataErrorTexts
{
    /// <summary>Returns the error message, without a final period, or an empty string on success.</summary>
    public static string Describe(MetadataResult result) => result.Rejection switch
    {
        MetadataError.None => "",
        MetadataError.Malformed => "the metadata change in the Raft log is malformed and cannot be decoded",
        MetadataError.UnknownCommand => "this cluster version does not support the requested metadata change; upgrade all nodes",
        MetadataError.UnknownCommandVersion =>
            "this cluster version does not support the encoding of the requested metadata change; upgrade all nodes",
        MetadataError.NotFounded => "the cluster has not been bootstrapped yet",
        MetadataError.WrongCluster => "the request's cluster ID does not match this cluster's ID",
        MetadataError.InvalidConfiguration => "a configuration value is outside its allowed range",
        MetadataError.ConfigurationChanged => $"the configuration was changed concurrently and is at version {result.Version}",
        MetadataError.InvalidValue => "a value in the requested metadata change is outside its allowed range",
        MetadataError.LevelTooLow =>
            "this feature requires a higher format level; upgrade all nodes, then raise the format level with `walrus-cli cluster level`",
        MetadataError.AccessChanged => "users and grants were changed concurrently; try again",
        MetadataError.SecretChanged => "the cluster secret was changed concurrently; try again",
        MetadataError.TopicProtected => "the topic is protected against deletion",
        MetadataError.SchemasChanged => "the schema registry was changed concurrently; try again",
        MetadataError.TooManySchemas => $"the schema registry holds at most {SchemaLimits.VersionsMax} versions and "
            + $"{SchemaLimits.RegistryBytesMax} bytes; permanently delete unused subjects",
        MetadataError.NoAdministrator => "authentication is required, and no administrator would be left; create one first: "
            + "`walrus-cli users create NAME --role admin`",
        MetadataError.TooManyGrants =>
            $"the cluster has {AccessTable.UsersMax} users or {AccessTable.GrantsMax} grants already, which is the limit; "
                + "delete some first",
        MetadataError.UnknownNode => $"node {result.Node.Node} is not known",
        MetadataError.NodeRemoved =>
            $"node {result.Node.Node} was removed from the cluster; a node that comes back needs a new id and an empty data directory",
        MetadataError.NodeNotActive => $"node {result.Node.Node} has not joined completely yet",
        MetadataError.StaleIncarnation =>
            $"node {result.Node.Node} is already registered with incarnation {result.Node.Incarnation} (its start counter)",
        MetadataError.NodeIdTaken => $"node id {result.Node.Node} belongs to another data directory; give each node an id of its own",
        MetadataError.TooManyNodes => $"the cluster has reached its limit of {NodeId.ClusterNodesMax} nodes",
        MetadataError.NodeInUse =>
            $"node {result.Node.Node} still has replicas of {result.Count} segments; drain it first, so that they move to other nodes",
        MetadataError.LastNode => $"node {result.Node.Node} is the last active node and cannot be removed",
        MetadataError.UnknownTopic => "the topic is not known",
        MetadataError.PartitionCountDiffers => $"the topic exists with {result.Count} partitions",
        MetadataError.InvalidPartitionCount => $"a topic must have 1 to {PartitionNumber.PartitionsMax} partitions",
        MetadataError.TooManyTopics => $"the cluster has reached its limit of {MetadataRules.TopicsMax} topics",
        MetadataError.TooManySegments => "the cluster has reached its limit of segments; shorten the retention or delete topics",
        MetadataError.InternalTopic => "the topic is internal, so it cannot be deleted or given more partitions",
        MetadataError.UnknownPartition => "the topic has no such partition",
        MetadataError.UnknownSegment => "the partition has no such segment yet",
        MetadataError.SegmentTrimmed => "the segment was trimmed",
        MetadataError.SegmentSealed => $"the segment is already sealed at offset {result.Segment?.SealedEnd}",
        MetadataError.SegmentNotSealed => "the segment is not sealed yet; this operation needs a sealed segment",
        MetadataError.WrongEpoch => $"the request's epoch does not match the segment's epoch {result.Segment?.Epoch}",
        MetadataError.NotTheLeader => $"the request did not come from the segment's current leader, {result.Segment?.Leader}",
        MetadataError.NotTheCoordinator => $"the segment is being sealed by {result.Segment?.Coordinator}",
        MetadataError.EndBeforeBase => $"the requested end offset is before the segment's base offset {result.Segment?.Base}",
        MetadataError.LeaderNotReplica => $"leader {result.Node} is not among the replicas",
        MetadataError.ReplicasChanged => $"the segment's replicas have changed to {result.Segment?.Replicas}",
        MetadataError.ReplicasDisjoint => "the reassignment would remove every replica that has the segment's data",
        MetadataError.TooManyQueues => $"the cluster has {QueueTable.SizeMax} queues; delete unused share groups or queue configs",
        MetadataError.NotCompacted => "the topic's cleanup.policy does not include compact",
        MetadataError.SlotUnavailable => "the compaction pass was cancelled or replaced",
        MetadataError.ObjectChanged => "another upload of the segment was committed first",
        MetadataError.OtherTier => "the cluster already uses another object store; run `restore --adopt` against a new cluster instead",
        _ => "the metadata change was rejected",
    };
}
