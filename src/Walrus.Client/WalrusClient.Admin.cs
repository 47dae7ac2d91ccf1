using System.Buffers;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Creates a topic. Fails with <see cref="ServerErrorCode.TopicAlreadyExists"/> if it exists.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task CreateTopicAsync(
        string topic, int partitions = 1, SettingsPatch? settings = null, CancellationToken cancellationToken = default) =>
        AdminAsync(new CreateTopicRequest(topic, partitions, settings), cancellationToken);

    /// <summary>Raises a topic's partition count to <paramref name="total"/>. Existing keys may then map to different partitions.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public Task CreatePartitionsAsync(string topic, int total, CancellationToken cancellationToken = default) =>
        AdminAsync(new PartitionCountRequest(topic, total), cancellationToken);

    /// <summary>Returns the offset that a log position has in each of <paramref name="partitions"/>. Null selects all partitions.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<IReadOnlyList<PartitionOffsetDocument>> ListOffsetsAsync(
        string topic, LogPosition position, IReadOnlyList<int>? partitions = null, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new TopicOffsetsRequest(topic, position, partitions), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.OffsetsDocument).Partitions;

    /// <summary>Permanently deletes the records before a position, and returns the new log start offsets.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<OffsetsDocument> DeleteRecordsAsync(
        RecordDeletionRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.OffsetsDocument);

    /// <summary>Lists the Kafka groups and native groups of the cluster, or those that read <paramref name="topic"/>.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<IReadOnlyList<GroupSummaryDocument>> ListGroupsAsync(
        string? topic = null, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new GroupListRequest(topic), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.GroupListDocument).Groups;

    /// <summary>
    /// Describes all Kafka and native groups with this name. The result is empty if there are none. <paramref name="topic"/> limits the
    /// offsets to one topic.
    /// </summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<IReadOnlyList<GroupDetailDocument>> DescribeGroupAsync(
        string group, string? topic = null, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new GroupDetailsRequest(group, topic), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.GroupDetailsDocument).Groups;

    /// <summary>Sets a group's offsets. Fails with <see cref="ServerErrorCode.GroupNotEmpty"/> if a Kafka group has members.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<IReadOnlyList<PartitionOffsetDocument>> ResetOffsetsAsync(
        ResetOffsetsRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.OffsetsDocument).Partitions;

    /// <summary>Deletes a Kafka group without members. <see cref="ForgetGroupAsync"/> deletes a native group.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task DeleteKafkaGroupAsync(string group, CancellationToken cancellationToken = default) =>
        AdminAsync(new DeleteGroupRequest(group), cancellationToken);

    /// <summary>Deletes a Kafka group's offsets in <paramref name="partitions"/>. Null selects all partitions of the topic.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task DeleteOffsetsAsync(
        string group, string topic, IReadOnlyList<int>? partitions = null, CancellationToken cancellationToken = default) =>
        AdminAsync(new DeleteOffsetsRequest(group, topic, partitions), cancellationToken);

    /// <summary>
    /// Requests compaction of a topic's current records, and returns each partition's end offset. Compaction runs in the background. It has
    /// finished when the <see cref="CompactionDocument.CleanEnd"/> values that <see cref="DescribeAsync"/> returns reach these offsets.
    /// </summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<IReadOnlyList<PartitionOffsetDocument>> CompactTopicAsync(
        string topic, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new CompactTopicRequest(topic), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.OffsetsDocument).Partitions;

    /// <summary>Describes the Kafka transactions that are unfinished, or those that <paramref name="request"/> selects.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<IReadOnlyList<TransactionDocument>> ListTransactionsAsync(
        TransactionListRequest? request = null, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(request ?? new TransactionListRequest(), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.TransactionListDocument).Transactions;

    /// <summary>Aborts the open transaction of a Kafka producer, and fences that producer.</summary>
    /// <exception cref="WalrusException">The request failed, or the ID has no open transaction.</exception>
    internal Task AbortTransactionAsync(string transactionalId, CancellationToken cancellationToken = default) =>
        AdminAsync(new AbortTransactionRequest(transactionalId), cancellationToken);

    /// <summary>
    /// Replaces the secret with which nodes authenticate each other. If the result lists pending nodes, the old secret is still valid:
    /// start or remove those nodes, and call this method again.
    /// </summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<SecretRotationDocument> RotateSecretAsync(CancellationToken cancellationToken = default) => ParseDocument(
        await AdminAsync(new RotateSecretRequest(), cancellationToken).ConfigureAwait(false), ProtocolJson.Default.SecretRotationDocument);

    /// <summary>Returns this client's user and groups, as the broker sees them.</summary>
    internal async Task<IdentityDocument> GetIdentityAsync(CancellationToken cancellationToken = default) => ParseDocument(
        await AdminAsync(new IdentityRequest(), cancellationToken).ConfigureAwait(false), ProtocolJson.Default.IdentityDocument);

    /// <summary>Lists the schema registry's subjects with their versions, or only <paramref name="subject"/>.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<SubjectListDocument> ListSubjectsAsync(string? subject = null, CancellationToken cancellationToken = default) =>
        ParseDocument(
            await AdminAsync(new SubjectListRequest(subject), cancellationToken).ConfigureAwait(false),
            ProtocolJson.Default.SubjectListDocument);

    /// <summary>Returns a schema, or null if the schema registry does not have it.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<SchemaDocument?> GetSchemaAsync(SchemaRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.FoundSchemaDocument).Schema;

    /// <summary>Registers a schema, or finds the subject's equal version.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<RegisteredSchemaDocument> RegisterSchemaAsync(
        RegisterSchemaRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.RegisteredSchemaDocument);

    /// <summary>Checks a schema's compatibility with a subject.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<SchemaCheckDocument> CheckSchemaAsync(
        CheckSchemaRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.SchemaCheckDocument);

    /// <summary>Compares two versions of a subject.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<SchemaDiffDocument> CompareSchemasAsync(
        CompareSchemasRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.SchemaDiffDocument);

    /// <summary>Deletes a subject or one of its versions.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<DeletedVersionsDocument> DeleteSubjectAsync(
        DeleteSubjectRequest request, CancellationToken cancellationToken = default) =>
        ParseDocument(await AdminAsync(request, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.DeletedVersionsDocument);

    /// <summary>Sets the compatibility level of a subject, or the registry's default.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task SetCompatibilityAsync(SetCompatibilityRequest request, CancellationToken cancellationToken = default) =>
        AdminAsync(request, cancellationToken);

    /// <summary>Sends an <see cref="ImportSchemaRequest"/> or an <see cref="ImportSchemaSettingsRequest"/>.</summary>
    internal Task ImportSchemasAsync(AdminRequest request, CancellationToken cancellationToken) => AdminAsync(request, cancellationToken);

    internal Task<byte[]> AdminAsync(AdminRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteAdmin(frame, request);
        return Submit(_pipeline.Rent().AsFrame(AdminCommands.KindOf(request), default, frame.WrittenMemory), cancellationToken)
            .AsJsonTask().AsTask();
    }
}
