using System.Diagnostics;
using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Memory;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Services;

/// <summary>
/// Passes an already authorized <see cref="AdminRequest"/> to its service and encodes the result as JSON, which the native protocol and the
/// HTTP API both return. <paramref name="authorizer"/> removes forbidden items from lists, and authorizes subjects.
/// </summary>
internal sealed class AdminRequestRouter(BrokerServices services, Authorizer authorizer)
{
    /// <summary>A line of a schema can be as long as the schema.</summary>
    private static readonly JsonTypeInfo<SchemaDiffDocument> DiffJson =
        SegmentedStringConverter.Apply(ProtocolJson.Default.SchemaDiffDocument);

    /// <summary>Executes a request. <paramref name="topic"/> is its validated topic, or <c>default</c> if it names none.</summary>
    public async ValueTask<Result<MeasuredBytes>> ExecuteAsync(ClientSession session, AdminRequest request, TopicName topic)
    {
        TopicName? filter = topic.Value.Length == 0 ? null : topic;
        ConsumerGroupService groups = services.ConsumerGroups;
        return request switch
        {
            CreateTopicRequest create => Encode(await services.Log.Topics.CreateAsync(topic, create.Partitions, create.Settings ?? new())),
            PartitionCountRequest grow => Encode(await services.Log.Topics.GrowAsync(topic, grow.Partitions)),
            TopicOffsetsRequest list => Encode(
                (await services.Offsets.ResolveAsync(topic, list.To, list.Partitions))
                    .Map(static found => new OffsetsDocument(found.Offsets)),
                ProtocolJson.Default.OffsetsDocument),
            GroupListRequest => Encode(
                (await groups.ListAsync(filter, Shows))
                    .Map(all => new GroupListDocument([.. all.Where(group => authorizer.ShowsGroup(session, group.Group))])),
                ProtocolJson.Default.GroupListDocument),
            GroupDetailsRequest describe => Encode(
                await services.Blockers.AddAsync(await groups.DescribeAsync(describe.Group, filter, Shows), ShowsTransaction),
                ProtocolJson.Default.GroupDetailsDocument),
            ResetOffsetsRequest reset => Encode(await groups.ResetAsync(topic, reset), ProtocolJson.Default.OffsetsDocument),
            DeleteGroupRequest delete => Encode(await groups.DeleteKafkaGroupAsync(delete.Group)),
            DeleteOffsetsRequest delete => Encode(await groups.DeleteOffsetsAsync(topic, delete)),
            CompactTopicRequest => Encode(await CompactAsync(topic), ProtocolJson.Default.OffsetsDocument),
            TransactionListRequest list => Encode(
                await services.Transactions.ListAsync(list, ShowsTransaction, Shows),
                ProtocolJson.Default.TransactionListDocument),
            AbortTransactionRequest abort => Encode(await services.Transactions.AbortAsync(abort.TransactionalId)),
            BackupCutRequest => Encode(await services.BackupCuts.TakeAsync(), ProtocolJson.Default.BackupCutDocument),
            BackupOffsetsRequest at => Encode(await services.Backup.KafkaGroupsAsync(at), ProtocolJson.Default.PositionsDocument),
            PauseCompactionRequest pause => Encode(await services.BackupCuts.PauseCompactionAsync(pause.DurationMs)),
            SubjectListRequest list => Encode(await Schemas().ListAsync(list.Subject), ProtocolJson.Default.SubjectListDocument),
            SchemaRequest get => Encode(await Schemas().FindAsync(get), ProtocolJson.Default.FoundSchemaDocument),
            ImportSchemaRequest import => Encode(await Schemas().ImportAsync(import)),
            ImportSchemaSettingsRequest import => Encode(await Schemas().ImportAsync(import)),
            RegisterSchemaRequest add => Encode(await Subjects().RegisterAsync(add), ProtocolJson.Default.RegisteredSchemaDocument),
            CheckSchemaRequest check => Encode(await Subjects().CheckAsync(check), ProtocolJson.Default.SchemaCheckDocument),
            CompareSchemasRequest compare => Encode(await Subjects().CompareAsync(compare), DiffJson),
            SetCompatibilityRequest set => Encode(await Subjects().SetCompatibilityAsync(set)),
            DeleteSubjectRequest delete => Encode(await Subjects().DeleteAsync(delete), ProtocolJson.Default.DeletedVersionsDocument),
            RecordDeletionRequest delete =>
                Encode(await services.RecordDeletion.DeleteAsync(topic, delete), ProtocolJson.Default.OffsetsDocument),
            IdentityRequest => Encode<IdentityDocument>(services.Access.Identify(session), ProtocolJson.Default.IdentityDocument),
            NodeReportRequest report => Encode(
                authorizer.Authorize(session, RequestKind.Cluster) ?? await services.Status.ReportAsync(report),
                NodeStatsService.ReportJson),
            RotateSecretRequest => Encode(await services.Secret.RotateAsync(), ProtocolJson.Default.SecretRotationDocument),
            MirrorRequest mirror => await services.Mirrors.ExecuteAsync(mirror),
            _ => await ExecuteOnQueueAsync(session, request, topic),
        };

        bool Shows(TopicName name) => authorizer.Shows(session, name);

        bool ShowsTransaction(string id) => authorizer.ShowsTransaction(session, id);

        SubjectAdmin Subjects() => new(services.Schemas, new SchemaAccess(authorizer, session));

        SchemaAdmin Schemas() => new(services.Schemas, new SchemaAccess(authorizer, session));
    }

    private async ValueTask<Result<MeasuredBytes>> ExecuteOnQueueAsync(ClientSession session, AdminRequest request, TopicName topic)
    {
        QueueServices queues = services.Queues;
        ProtocolJson json = ProtocolJson.Default;
        return request switch
        {
            GroupConfigsRequest get => Encode(await queues.Configs.FindAsync(get.Group)),
            ConfigureGroupRequest set => Encode(await ConfigureAsync(session, set)),
            CreateQueueRequest create => Encode(await queues.Setup.CreateAsync(topic, create, AuthorizeSetup)),
            DeclareQueueRequest declare =>
                Encode(await queues.Declarations.DeclareAsync(topic, declare, Authorize), json.DeclaredQueueDocument),
            QueueStatusRequest status =>
                Encode(await queues.Operations.DescribeAsync(topic, status.Group, MayRead(topic)), json.QueueStatusDocument),
            UnblockRecordRequest unblock => Encode(await queues.Operations.UnblockAsync(topic, unblock)),
            ListDeadLettersRequest list => Encode(await queues.Letters.ListAsync(topic, list, AuthorizeRead), json.DeadLetterListDocument),
            RetryDeadLettersRequest retry =>
                Encode(await queues.Letters.RetryAsync(topic, retry, AuthorizeRead), json.DeadLetterRetryDocument),
            DiscardDeadLettersRequest discard =>
                Encode(await queues.Letters.DiscardAsync(topic, discard, AuthorizeRead), json.DeadLetterDiscardDocument),
            _ => throw new UnreachableException(),
        };

        bool MayRead(TopicName name) => authorizer.May(session, Operation.Read, ResourceKind.Topic, name.Value);

        BrokerError? Authorize(RequestKind kind, TopicName name, string? group) => authorizer.Authorize(session, kind, name, group);

        BrokerError? AuthorizeRead(TopicName letters) => authorizer.Authorize(session, RequestKind.Read, letters);

        BrokerError? AuthorizeSetup(TopicName letters) =>
            authorizer.Authorize(session, RequestKind.Register, letters) ?? authorizer.Authorize(session, RequestKind.Put, letters);
    }

    private async ValueTask<Result<QueueSettings>> ConfigureAsync(ClientSession session, ConfigureGroupRequest request) =>
        TopicName.TryParse(QueueConfigService.DeadLetterTopicIn(request.Configs), out TopicName letters)
        && authorizer.Authorize(session, RequestKind.Put, letters) is { } denied
            ? denied
            : await services.Queues.Configs.ChangeAsync(request.Group, request.Configs);

    private async ValueTask<Result<OffsetsDocument>> CompactAsync(TopicName name)
    {
        Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)> ends =
            await services.Offsets.ResolveAsync(name, new LogPosition(LogPositionKind.End), partitions: null);
        return (ends.Error ?? await services.Log.Topics.CompactAsync(ends.Value.Topic, ends.Value.Offsets.Select(static at => at.End)))
            is { } error ? error : new OffsetsDocument(ends.Value.Offsets);
    }

    /// <summary>Prefixes a registry error with "invalid request", because native clients classify an error by its first words.</summary>
    private static Result<MeasuredBytes> Encode(BrokerError? error) => error switch
    {
        null => new MeasuredBytes("{}"u8.ToArray()),
        { RegistryCode: null } => error,
        _ => BrokerError.Invalid($"invalid request: {error.Message}"),
    };

    private static Result<MeasuredBytes> Encode<T>(Result<T> result, JsonTypeInfo<T> type) =>
        result.Error is null ? MeasuredBytes.OfJson(result.Value, type) : Encode(result.Error);

    private static Result<MeasuredBytes> Encode(Result<QueueSettings> result) =>
        Encode(result.Map(static settings => new GroupConfigsDocument(settings.Configs)), ProtocolJson.Default.GroupConfigsDocument);
}
