using System.Text.Json;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>Source-generated JSON serializers for native AOT. Unknown fields are ignored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.Never,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StateDocument))]
[JsonSerializable(typeof(MetricsDocument))]
[JsonSerializable(typeof(TopicsDocument))]
[JsonSerializable(typeof(ClusterDocument))]
[JsonSerializable(typeof(DescriptionDocument))]
[JsonSerializable(typeof(SettingsDocument))]
[JsonSerializable(typeof(GroupsDocument))]
[JsonSerializable(typeof(GroupDocument))]
[JsonSerializable(typeof(AccessDocument))]
[JsonSerializable(typeof(AccessPatch))]
[JsonSerializable(typeof(SavedClusterDocument))]
[JsonSerializable(typeof(PositionsDocument))]
[JsonSerializable(typeof(BackupCutDocument))]
[JsonSerializable(typeof(RestorePatch))]
[JsonSerializable(typeof(GroupListDocument))]
[JsonSerializable(typeof(GroupDetailsDocument))]
[JsonSerializable(typeof(OffsetsDocument))]
[JsonSerializable(typeof(IdentityDocument))]
[JsonSerializable(typeof(SecretRotationDocument))]
[JsonSerializable(typeof(GroupConfigsDocument))]
[JsonSerializable(typeof(DeadLetterRetryDocument))]
[JsonSerializable(typeof(DeadLetterListDocument))]
[JsonSerializable(typeof(DeadLetterDiscardDocument))]
[JsonSerializable(typeof(QueueStatusDocument))]
[JsonSerializable(typeof(DeclaredQueueDocument))]
[JsonSerializable(typeof(TransactionListDocument))]
[JsonSerializable(typeof(TransactionDocument))]
[JsonSerializable(typeof(SubjectListDocument))]
[JsonSerializable(typeof(FoundSchemaDocument))]
[JsonSerializable(typeof(RegisteredSchemaDocument))]
[JsonSerializable(typeof(SchemaCheckDocument))]
[JsonSerializable(typeof(SchemaDiffDocument))]
[JsonSerializable(typeof(DeletedVersionsDocument))]
internal sealed partial class ProtocolJson : JsonSerializerContext;
