namespace Walrus.Protocol;

/// <summary>
/// The commands of the native protocol. REGISTER, PUT, GET, FETCH, STATE and METRICS come from the original Walrus implementation. The
/// other commands are extensions, which the original does not support.
/// </summary>
internal enum RequestKind
{
    /// <summary>The frame is not a valid command. <see cref="Request.Error"/> has the reason.</summary>
    Invalid,

    /// <summary><c>REGISTER topic [partitions]</c>: creates a topic unless it exists.</summary>
    Register,

    /// <summary><c>PUT topic payload</c>: appends one text record.</summary>
    Put,

    /// <summary><c>GET topic</c>: consumes the next record, at a position that all clients share.</summary>
    Get,

    /// <summary>
    /// <c>FETCH topic segment index [partition [id]]</c>: reads the record at an index within a segment. The optional partition and topic
    /// ID are extensions to the original Walrus protocol.
    /// </summary>
    Fetch,

    /// <summary><c>STATE topic</c>: returns a topic's segments and their leaders.</summary>
    State,

    /// <summary><c>METRICS</c>: returns the node's Raft state.</summary>
    Metrics,

    /// <summary><c>TOPICS</c>: lists the topics.</summary>
    Topics,

    /// <summary><c>CLUSTER</c>: returns the status of the cluster and its nodes.</summary>
    Cluster,

    /// <summary><c>DESCRIBE topic</c>: returns a topic's settings, segments and replicas.</summary>
    Describe,

    /// <summary><c>DELETE topic</c>: deletes a topic.</summary>
    Delete,

    /// <summary><c>TRIM topic segment [partition]</c>: deletes a partition's records before the given segment.</summary>
    Trim,

    /// <summary><c>CONFIGURE topic json</c>: changes a topic's settings.</summary>
    Configure,

    /// <summary><c>DEFAULTS</c>: returns the default topic settings.</summary>
    Defaults,

    /// <summary><c>DEFAULTS json</c>: changes the default topic settings.</summary>
    SetDefaults,

    /// <summary><c>REMOVE node [force]</c>: removes a node from the cluster.</summary>
    Remove,

    /// <summary><c>DRAIN node</c>: moves leadership and replicas off a node.</summary>
    Drain,

    /// <summary><c>UNDRAIN node</c>: stops draining a node.</summary>
    Undrain,

    /// <summary><c>PRODUCER</c>: allocates a unique producer id.</summary>
    Producer,

    /// <summary>
    /// <c>PRODUCE topic partition producer epoch sequence lengths payload</c>: appends a batch of text records idempotently.
    /// </summary>
    Produce,

    /// <summary><c>TAKE topic group [max [wait]]</c>: consumes records for a group, at most once.</summary>
    Take,

    /// <summary><c>RECEIVE topic group visibility [max [wait]]</c>: consumes records for a group, at least once.</summary>
    Receive,

    /// <summary><c>ACK topic group receipt...</c>: acknowledges records, identified by the receipt tokens that RECEIVE returned.</summary>
    Ack,

    /// <summary><c>RELEASE topic group receipt...</c>: returns received records for immediate redelivery.</summary>
    Release,

    /// <summary><c>EXTEND topic group visibility receipt...</c>: resets the visibility timeout of received records.</summary>
    Extend,

    /// <summary><c>SEEK topic group place [partition]</c>: moves a consumer group to <c>start</c>, <c>end</c> or an offset.</summary>
    Seek,

    /// <summary><c>GROUP topic group</c>: returns a consumer group's offsets and lag.</summary>
    Group,

    /// <summary><c>GROUPS topic</c>: lists a topic's consumer groups.</summary>
    Groups,

    /// <summary><c>FORGET topic group</c>: deletes a consumer group.</summary>
    Forget,

    /// <summary><c>LEVEL level</c>: raises the cluster's format level, which is like Kafka's <c>metadata.version</c>.</summary>
    Level,

    /// <summary><c>APPEND topic partition batch</c>: appends a Kafka record batch, with keys, headers and timestamps.</summary>
    Append,

    /// <summary><c>READ topic partition segment index bytes [id]</c>: returns record batches.</summary>
    Read,

    /// <summary><c>AUTH mechanism [message]</c>: authenticates the client.</summary>
    Auth,

    /// <summary><c>ACCESS</c>: lists users and grants.</summary>
    Access,

    /// <summary><c>ACCESS json</c>: changes users and grants.</summary>
    SetAccess,

    /// <summary>
    /// <c>SAVE [share]</c>: returns the cluster metadata for a backup or, given a shard number, one shard of the consumer offsets.
    /// </summary>
    Save,

    /// <summary><c>RESTORE json</c>: restores a topic definition or consumer offsets.</summary>
    Restore,

    /// <summary><c>CREATE-TOPIC json</c>: see <see cref="CreateTopicRequest"/>.</summary>
    CreateTopic,

    /// <summary><c>CREATE-PARTITIONS json</c>: see <see cref="PartitionCountRequest"/>.</summary>
    CreatePartitions,

    /// <summary><c>LIST-OFFSETS json</c>: see <see cref="TopicOffsetsRequest"/>.</summary>
    ListOffsets,

    /// <summary><c>LIST-GROUPS [json]</c>: see <see cref="GroupListRequest"/>.</summary>
    ListGroups,

    /// <summary><c>DESCRIBE-GROUP json</c>: see <see cref="GroupDetailsRequest"/>.</summary>
    DescribeGroup,

    /// <summary><c>RESET-OFFSETS json</c>: see <see cref="ResetOffsetsRequest"/>.</summary>
    ResetOffsets,

    /// <summary><c>DELETE-GROUP json</c>: see <see cref="DeleteGroupRequest"/>.</summary>
    DeleteGroup,

    /// <summary><c>DELETE-OFFSETS json</c>: see <see cref="DeleteOffsetsRequest"/>.</summary>
    DeleteOffsets,

    /// <summary><c>COMPACT json</c>: see <see cref="CompactTopicRequest"/>.</summary>
    Compact,

    /// <summary><c>LIST-TRANSACTIONS [json]</c>: see <see cref="TransactionListRequest"/>.</summary>
    ListTransactions,

    /// <summary><c>ABORT-TRANSACTION json</c>: see <see cref="AbortTransactionRequest"/>.</summary>
    AbortTransaction,

    /// <summary><c>LIST-SUBJECTS json</c>: see <see cref="SubjectListRequest"/>.</summary>
    ListSubjects,

    /// <summary><c>GET-SCHEMA json</c>: see <see cref="SchemaRequest"/>.</summary>
    GetSchema,

    /// <summary><c>IMPORT-SCHEMA json</c>: see <see cref="ImportSchemaRequest"/>.</summary>
    ImportSchema,

    /// <summary><c>IMPORT-SCHEMA-SETTINGS json</c>: see <see cref="ImportSchemaSettingsRequest"/>.</summary>
    ImportSchemaSettings,

    /// <summary><c>BACKUP-CUT json</c>: see <see cref="BackupCutRequest"/>.</summary>
    BackupCut,

    /// <summary><c>BACKUP-OFFSETS json</c>: see <see cref="BackupOffsetsRequest"/>.</summary>
    BackupOffsets,

    /// <summary><c>PAUSE-COMPACTION json</c>: see <see cref="PauseCompactionRequest"/>.</summary>
    PauseCompaction,

    /// <summary><c>ROTATE-SECRET</c>: see <see cref="RotateSecretRequest"/>.</summary>
    RotateSecret,

    /// <summary><c>DELETE-RECORDS json</c>: see <see cref="RecordDeletionRequest"/>.</summary>
    DeleteRecords,

    /// <summary><c>REGISTER-SCHEMA json</c>: see <see cref="RegisterSchemaRequest"/>.</summary>
    RegisterSchema,

    /// <summary><c>CHECK-SCHEMA json</c>: see <see cref="CheckSchemaRequest"/>.</summary>
    CheckSchema,

    /// <summary><c>COMPARE-SCHEMAS json</c>: see <see cref="CompareSchemasRequest"/>.</summary>
    CompareSchemas,

    /// <summary><c>SET-COMPATIBILITY json</c>: see <see cref="SetCompatibilityRequest"/>.</summary>
    SetCompatibility,

    /// <summary><c>DELETE-SUBJECT json</c>: see <see cref="DeleteSubjectRequest"/>.</summary>
    DeleteSubject,

    /// <summary><c>LIST-MIRRORS json</c>: describes mirror topics.</summary>
    ListMirrors,

    /// <summary><c>SYNC-MIRROR json</c>: creates or updates a mirror topic.</summary>
    SyncMirror,

    /// <summary><c>MIRROR-TAILS json</c>: identifies a mirror topic's last records.</summary>
    MirrorTails,

    /// <summary><c>MIRROR-OFFSETS json</c>: raises a group's offsets in a mirror topic.</summary>
    MirrorOffsets,

    /// <summary><c>PROMOTE-MIRROR json</c>: makes a mirror topic writable.</summary>
    PromoteMirror,

    /// <summary><c>GROUP-CONFIGS json</c>: see <see cref="GroupConfigsRequest"/>.</summary>
    GroupConfigs,

    /// <summary><c>CONFIGURE-GROUP json</c>: see <see cref="ConfigureGroupRequest"/>.</summary>
    ConfigureGroup,

    /// <summary><c>RETRY-DEAD-LETTERS json</c>: see <see cref="RetryDeadLettersRequest"/>.</summary>
    RetryDeadLetters,

    /// <summary><c>APPEND-AT topic id end MIRROR|RESTORE partition batch</c>: appends only if the log ends at that offset.</summary>
    AppendAt,

    /// <summary><c>REJECT topic group receipt...</c>: sends received records to the dead letters.</summary>
    Reject,

    /// <summary><c>MIRROR-CONFIGS json</c>: copies a group's configs for a mirror.</summary>
    MirrorConfigs,

    /// <summary><c>PREVIEW-RETENTION json</c>: returns the log start offsets that retention would leave.</summary>
    PreviewRetention,

    /// <summary><c>WHOAMI</c>: see <see cref="IdentityRequest"/>.</summary>
    WhoAmI,

    /// <summary><c>NODE-REPORT json</c>: returns a node's version, settings, events and metrics.</summary>
    NodeReport,

    /// <summary><c>LIST-DEAD-LETTERS json</c>: see <see cref="ListDeadLettersRequest"/>.</summary>
    ListDeadLetters,

    /// <summary><c>DISCARD-DEAD-LETTERS json</c>: see <see cref="DiscardDeadLettersRequest"/>.</summary>
    DiscardDeadLetters,

    /// <summary><c>DESCRIBE-QUEUE json</c>: see <see cref="QueueStatusRequest"/>.</summary>
    DescribeQueue,

    /// <summary><c>UNBLOCK-RECORD json</c>: see <see cref="UnblockRecordRequest"/>.</summary>
    UnblockRecord,

    /// <summary><c>CREATE-QUEUE json</c>: see <see cref="CreateQueueRequest"/>.</summary>
    CreateQueue,

    /// <summary><c>DECLARE-QUEUE json</c>: see <see cref="DeclareQueueRequest"/>.</summary>
    DeclareQueue,
}
