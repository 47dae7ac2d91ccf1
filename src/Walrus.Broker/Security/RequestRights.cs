using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>
/// The permission that a native command, or its HTTP equivalent, requires. <see cref="Authorizer"/> fails at startup if a command has no
/// entry.
/// </summary>
/// <param name="Operation">The required operation. None if a login is sufficient.</param>
/// <param name="Resource">The resource type.</param>
/// <param name="Words">Describes the action in an error message.</param>
/// <param name="GroupOperation">The operation that is also required on the consumer group.</param>
internal readonly record struct RequestRight(
    Operation Operation, ResourceKind Resource, string Words, Operation GroupOperation = Operation.None)
{
    /// <summary>
    /// Whether the request may omit the topic name. The response then includes only the topics that the client may describe.
    /// </summary>
    public bool IsTopicOptional { get; init; }

    public static IReadOnlyDictionary<RequestKind, RequestRight> All { get; } = new Dictionary<RequestKind, RequestRight>
    {
        [RequestKind.Invalid] = default,
        [RequestKind.Auth] = default,
        [RequestKind.WhoAmI] = default,
        [RequestKind.Topics] = default, // The response is filtered instead.
        [RequestKind.Groups] = new(Operation.Describe, ResourceKind.Topic, "describe"),
        [RequestKind.Put] = new(Operation.Write, ResourceKind.Topic, "write to"),
        [RequestKind.Produce] = new(Operation.Write, ResourceKind.Topic, "write to"),
        [RequestKind.Append] = new(Operation.Write, ResourceKind.Topic, "write to"),
        [RequestKind.Producer] = new(Operation.Write, ResourceKind.None, "write to any topic"),
        [RequestKind.Get] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read), // On the group CursorName.Shared.
        [RequestKind.Fetch] = new(Operation.Read, ResourceKind.Topic, "read"),
        [RequestKind.Read] = new(Operation.Read, ResourceKind.Topic, "read"),
        [RequestKind.Take] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Receive] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Ack] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Release] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Extend] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Reject] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.GroupConfigs] =
            new(Operation.Describe, ResourceKind.Topic, "describe", Operation.DescribeConfigs) { IsTopicOptional = true },
        [RequestKind.ConfigureGroup] =
            new(Operation.Describe, ResourceKind.Topic, "describe", Operation.AlterConfigs) { IsTopicOptional = true },
        [RequestKind.RetryDeadLetters] = new(Operation.Write, ResourceKind.Topic, "write to", Operation.Read),
        [RequestKind.DiscardDeadLetters] = new(Operation.Write, ResourceKind.Topic, "write to", Operation.Read),
        [RequestKind.ListDeadLetters] = new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Describe),
        [RequestKind.DescribeQueue] = new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Describe),
        [RequestKind.UnblockRecord] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.CreateQueue] = new(Operation.Create, ResourceKind.Topic, "create", Operation.AlterConfigs),
        [RequestKind.DeclareQueue] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Seek] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.Group] = new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Describe),
        [RequestKind.Forget] = new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Delete),
        [RequestKind.State] = new(Operation.Describe, ResourceKind.Topic, "describe"),
        [RequestKind.Describe] = new(Operation.Describe, ResourceKind.Topic, "describe"),
        [RequestKind.Register] = new(Operation.Create, ResourceKind.Topic, "create"),
        [RequestKind.Delete] = new(Operation.Delete, ResourceKind.Topic, "delete"),
        [RequestKind.Trim] = new(Operation.Delete, ResourceKind.Topic, "delete entries of"),
        [RequestKind.Configure] = new(Operation.AlterConfigs, ResourceKind.Topic, "configure"),
        [RequestKind.Defaults] = new(Operation.DescribeConfigs, ResourceKind.Cluster, "see the defaults of the cluster"),
        [RequestKind.NodeReport] = new(Operation.DescribeConfigs, ResourceKind.Cluster, "see the settings of the nodes"),
        [RequestKind.SetDefaults] = new(Operation.AlterConfigs, ResourceKind.Cluster, "change the defaults of the cluster"),
        [RequestKind.Cluster] = new(Operation.Describe, ResourceKind.Cluster, "describe the cluster"),
        [RequestKind.Metrics] = new(Operation.Describe, ResourceKind.Cluster, "describe the cluster"),
        [RequestKind.Access] = new(Operation.Alter, ResourceKind.Cluster, "see users and grants"),
        [RequestKind.SetAccess] = new(Operation.Alter, ResourceKind.Cluster, "change users and grants"),
        [RequestKind.Save] = new(Operation.All, ResourceKind.Cluster, "back up the cluster"), // A backup includes all credentials.
        [RequestKind.BackupCut] = new(Operation.All, ResourceKind.Cluster, "back up the cluster"),
        [RequestKind.BackupOffsets] = new(Operation.All, ResourceKind.Cluster, "back up the cluster"),
        [RequestKind.PauseCompaction] = new(Operation.All, ResourceKind.Cluster, "back up the cluster"),
        [RequestKind.Restore] = new(Operation.All, ResourceKind.Cluster, "restore the cluster"),
        [RequestKind.Drain] = new(Operation.Alter, ResourceKind.Cluster, "change the cluster"),
        [RequestKind.Undrain] = new(Operation.Alter, ResourceKind.Cluster, "change the cluster"),
        [RequestKind.Remove] = new(Operation.Alter, ResourceKind.Cluster, "change the cluster"),
        [RequestKind.CreateTopic] = new(Operation.Create, ResourceKind.Topic, "create"),
        [RequestKind.CreatePartitions] = new(Operation.Alter, ResourceKind.Topic, "add partitions to"),
        [RequestKind.ListOffsets] = new(Operation.Describe, ResourceKind.Topic, "describe"),
        [RequestKind.ListGroups] = new(Operation.Describe, ResourceKind.Topic, "describe") { IsTopicOptional = true },
        [RequestKind.DescribeGroup] =
            new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Describe) { IsTopicOptional = true },
        [RequestKind.ResetOffsets] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Read),
        [RequestKind.DeleteGroup] = new(Operation.Describe, ResourceKind.Topic, "describe", Operation.Delete) { IsTopicOptional = true },
        [RequestKind.DeleteOffsets] = new(Operation.Read, ResourceKind.Topic, "read", Operation.Delete),
        [RequestKind.Compact] = new(Operation.Alter, ResourceKind.Topic, "compact"),
        [RequestKind.ListTransactions] = default, // The response is filtered instead.
        [RequestKind.AbortTransaction] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to abort a transaction"),
        [RequestKind.ListSubjects] = default, // The response is filtered instead.
        [RequestKind.GetSchema] = default, // Authorized later, against the subjects that use the schema.
        [RequestKind.RegisterSchema] = default, // These five are authorized later, against their subject.
        [RequestKind.CheckSchema] = default,
        [RequestKind.CompareSchemas] = default,
        [RequestKind.SetCompatibility] = default,
        [RequestKind.DeleteSubject] = default,
        [RequestKind.DeleteRecords] = new(Operation.Delete, ResourceKind.Topic, "delete records of"),
        [RequestKind.ImportSchema] = new(Operation.Alter, ResourceKind.Cluster, "import schemas"),
        [RequestKind.ImportSchemaSettings] = new(Operation.Alter, ResourceKind.Cluster, "import schemas"),
        [RequestKind.ListMirrors] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.SyncMirror] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.MirrorTails] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.MirrorOffsets] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.PromoteMirror] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.MirrorConfigs] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to mirror topics"),
        [RequestKind.PreviewRetention] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to copy records"),
        [RequestKind.AppendAt] = new(Operation.Alter, ResourceKind.Cluster, "alter the cluster to copy records"),
        [RequestKind.RotateSecret] = new(Operation.Alter, ResourceKind.Cluster, "rotate the cluster secret"),
        [RequestKind.Level] = new(Operation.Alter, ResourceKind.Cluster, "change the cluster"),
    };
}
