using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>
/// The JSON serializer for admin requests. It rejects unknown fields, because ignoring a misspelt <c>dry_run</c> or <c>partitions</c> would
/// change more than the user intended.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(CreateTopicRequest))]
[JsonSerializable(typeof(PartitionCountRequest))]
[JsonSerializable(typeof(TopicOffsetsRequest))]
[JsonSerializable(typeof(GroupListRequest))]
[JsonSerializable(typeof(GroupDetailsRequest))]
[JsonSerializable(typeof(ResetOffsetsRequest))]
[JsonSerializable(typeof(DeleteGroupRequest))]
[JsonSerializable(typeof(DeleteOffsetsRequest))]
[JsonSerializable(typeof(CompactTopicRequest))]
[JsonSerializable(typeof(TransactionListRequest))]
[JsonSerializable(typeof(IdentityRequest))]
[JsonSerializable(typeof(NodeReportRequest))]
[JsonSerializable(typeof(RotateSecretRequest))]
[JsonSerializable(typeof(AbortTransactionRequest))]
[JsonSerializable(typeof(SubjectListRequest))]
[JsonSerializable(typeof(SchemaRequest))]
[JsonSerializable(typeof(ImportSchemaRequest))]
[JsonSerializable(typeof(ImportSchemaSettingsRequest))]
[JsonSerializable(typeof(BackupCutRequest))]
[JsonSerializable(typeof(BackupOffsetsRequest))]
[JsonSerializable(typeof(PauseCompactionRequest))]
[JsonSerializable(typeof(RecordDeletionRequest))]
[JsonSerializable(typeof(RegisterSchemaRequest))]
[JsonSerializable(typeof(CheckSchemaRequest))]
[JsonSerializable(typeof(CompareSchemasRequest))]
[JsonSerializable(typeof(SetCompatibilityRequest))]
[JsonSerializable(typeof(DeleteSubjectRequest))]
[JsonSerializable(typeof(MirrorListRequest))]
[JsonSerializable(typeof(MirrorSyncRequest))]
[JsonSerializable(typeof(MirrorTailsRequest))]
[JsonSerializable(typeof(MirrorOffsetsRequest))]
[JsonSerializable(typeof(MirrorPromotionRequest))]
[JsonSerializable(typeof(MirrorConfigsRequest))]
[JsonSerializable(typeof(RetentionPreviewRequest))]
[JsonSerializable(typeof(GroupConfigsRequest))]
[JsonSerializable(typeof(ConfigureGroupRequest))]
[JsonSerializable(typeof(RetryDeadLettersRequest))]
[JsonSerializable(typeof(ListDeadLettersRequest))]
[JsonSerializable(typeof(DiscardDeadLettersRequest))]
[JsonSerializable(typeof(QueueStatusRequest))]
[JsonSerializable(typeof(UnblockRecordRequest))]
[JsonSerializable(typeof(CreateQueueRequest))]
[JsonSerializable(typeof(DeclareQueueRequest))]
internal sealed partial class AdminRequestJson : JsonSerializerContext;
