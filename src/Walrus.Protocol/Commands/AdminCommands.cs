using System.Text.Json.Serialization.Metadata;

namespace Walrus.Protocol;

/// <summary>
/// The administrative commands whose only argument is a JSON object. Each responds with a JSON object, which is empty if the command has no
/// result.
/// </summary>
internal static class AdminCommands
{
    private static readonly (RequestKind Kind, string Word, Type Argument)[] All =
    [
        (RequestKind.CreateTopic, "CREATE-TOPIC", typeof(CreateTopicRequest)),
        (RequestKind.CreatePartitions, "CREATE-PARTITIONS", typeof(PartitionCountRequest)),
        (RequestKind.ListOffsets, "LIST-OFFSETS", typeof(TopicOffsetsRequest)),
        (RequestKind.ListGroups, "LIST-GROUPS", typeof(GroupListRequest)),
        (RequestKind.DescribeGroup, "DESCRIBE-GROUP", typeof(GroupDetailsRequest)),
        (RequestKind.ResetOffsets, "RESET-OFFSETS", typeof(ResetOffsetsRequest)),
        (RequestKind.DeleteGroup, "DELETE-GROUP", typeof(DeleteGroupRequest)),
        (RequestKind.DeleteOffsets, "DELETE-OFFSETS", typeof(DeleteOffsetsRequest)),
        (RequestKind.Compact, "COMPACT", typeof(CompactTopicRequest)),
        (RequestKind.ListTransactions, "LIST-TRANSACTIONS", typeof(TransactionListRequest)),
        (RequestKind.AbortTransaction, "ABORT-TRANSACTION", typeof(AbortTransactionRequest)),
        (RequestKind.ListSubjects, "LIST-SUBJECTS", typeof(SubjectListRequest)),
        (RequestKind.GetSchema, "GET-SCHEMA", typeof(SchemaRequest)),
        (RequestKind.ImportSchema, "IMPORT-SCHEMA", typeof(ImportSchemaRequest)),
        (RequestKind.ImportSchemaSettings, "IMPORT-SCHEMA-SETTINGS", typeof(ImportSchemaSettingsRequest)),
        (RequestKind.BackupCut, "BACKUP-CUT", typeof(BackupCutRequest)),
        (RequestKind.BackupOffsets, "BACKUP-OFFSETS", typeof(BackupOffsetsRequest)),
        (RequestKind.PauseCompaction, "PAUSE-COMPACTION", typeof(PauseCompactionRequest)),
        (RequestKind.RotateSecret, "ROTATE-SECRET", typeof(RotateSecretRequest)),
        (RequestKind.DeleteRecords, "DELETE-RECORDS", typeof(RecordDeletionRequest)),
        (RequestKind.RegisterSchema, "REGISTER-SCHEMA", typeof(RegisterSchemaRequest)),
        (RequestKind.CheckSchema, "CHECK-SCHEMA", typeof(CheckSchemaRequest)),
        (RequestKind.CompareSchemas, "COMPARE-SCHEMAS", typeof(CompareSchemasRequest)),
        (RequestKind.SetCompatibility, "SET-COMPATIBILITY", typeof(SetCompatibilityRequest)),
        (RequestKind.DeleteSubject, "DELETE-SUBJECT", typeof(DeleteSubjectRequest)),
        (RequestKind.ListMirrors, "LIST-MIRRORS", typeof(MirrorListRequest)),
        (RequestKind.SyncMirror, "SYNC-MIRROR", typeof(MirrorSyncRequest)),
        (RequestKind.MirrorTails, "MIRROR-TAILS", typeof(MirrorTailsRequest)),
        (RequestKind.MirrorOffsets, "MIRROR-OFFSETS", typeof(MirrorOffsetsRequest)),
        (RequestKind.PromoteMirror, "PROMOTE-MIRROR", typeof(MirrorPromotionRequest)),
        (RequestKind.GroupConfigs, "GROUP-CONFIGS", typeof(GroupConfigsRequest)),
        (RequestKind.ConfigureGroup, "CONFIGURE-GROUP", typeof(ConfigureGroupRequest)),
        (RequestKind.RetryDeadLetters, "RETRY-DEAD-LETTERS", typeof(RetryDeadLettersRequest)),
        (RequestKind.MirrorConfigs, "MIRROR-CONFIGS", typeof(MirrorConfigsRequest)),
        (RequestKind.PreviewRetention, "PREVIEW-RETENTION", typeof(RetentionPreviewRequest)),
        (RequestKind.WhoAmI, "WHOAMI", typeof(IdentityRequest)),
        (RequestKind.NodeReport, "NODE-REPORT", typeof(NodeReportRequest)),
        (RequestKind.ListDeadLetters, "LIST-DEAD-LETTERS", typeof(ListDeadLettersRequest)),
        (RequestKind.DiscardDeadLetters, "DISCARD-DEAD-LETTERS", typeof(DiscardDeadLettersRequest)),
        (RequestKind.DescribeQueue, "DESCRIBE-QUEUE", typeof(QueueStatusRequest)),
        (RequestKind.UnblockRecord, "UNBLOCK-RECORD", typeof(UnblockRecordRequest)),
        (RequestKind.CreateQueue, "CREATE-QUEUE", typeof(CreateQueueRequest)),
        (RequestKind.DeclareQueue, "DECLARE-QUEUE", typeof(DeclareQueueRequest)),
    ];

    /// <summary>The request kinds of all these administrative commands.</summary>
    public static IEnumerable<RequestKind> Kinds => All.Select(static command => command.Kind);

    /// <summary>Returns the command that takes this argument.</summary>
    public static RequestKind KindOf(AdminRequest request) => All.First(command => command.Argument == request.GetType()).Kind;

    internal static bool Contains(RequestKind kind) => kind >= RequestKind.CreateTopic && IndexOf(kind) >= 0;

    internal static string? WordOf(RequestKind kind) => Contains(kind) ? All[IndexOf(kind)].Word : null;

    internal static JsonTypeInfo ArgumentOf(RequestKind kind) => AdminRequestJson.Default.GetTypeInfo(All[IndexOf(kind)].Argument)!;

    /// <summary>Returns the command for a keyword, or <see cref="RequestKind.Invalid"/>.</summary>
    internal static RequestKind Find(ReadOnlySpan<byte> word)
    {
        foreach ((RequestKind kind, string text, _) in All)
        {
            if (System.Text.Ascii.Equals(word, text))
            {
                return kind;
            }
        }

        return RequestKind.Invalid;
    }

    private static int IndexOf(RequestKind kind)
    {
        int index = All.Length - 1;
        while (index >= 0 && All[index].Kind != kind)
        {
            index--;
        }

        return index;
    }
}
