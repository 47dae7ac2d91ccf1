using Walrus.Broker.Frontends.Kafka.Relaying;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>
/// Authenticates and authorizes every Kafka request, so handlers need not know about grants. A relayed request was authorized by the
/// node that received it.
/// </summary>
internal sealed class KafkaAuthorizer(KafkaDispatcher requests, KafkaContext context, SecurityContext security, AccessService updater)
{
    /// <summary>The APIs that are handled here.</summary>
    public static IReadOnlyList<ApiKey> Keys { get; } =
    [
        ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.DescribeAcls, ApiKey.CreateAcls, ApiKey.DeleteAcls,
        ApiKey.DescribeUserScramCredentials, ApiKey.AlterUserScramCredentials, ApiKey.DescribeClientQuotas, ApiKey.AlterClientQuotas,
        ApiKey.DescribeTopicPartitions,
    ];

    private readonly KafkaLogin _login = new(security.Authenticator);
    private readonly AclHandler _acls = new(context, updater, security.Audit);
    private readonly FilteredDispatch _filtered = new(requests, context.Options.CreatesTopics, security.Audit);

    /// <inheritdoc cref="Authorizer.RequestBytesMax"/>
    public int RequestBytesMax(ClientSession session, int limit) => security.Authorizer.RequestBytesMax(session, limit);

    public FlowControl Flow => security.Flow;

    /// <inheritdoc cref="IKafkaHandler.HandleAsync"/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        ClientSession session = call.Session;
        AccessTable table = security.Authorizer.Table;
        switch (call.Fields)
        {
            case SaslHandshakeRequest or SaslAuthenticateRequest:
                return _login.HandleAsync(call);
            case ApiVersionsRequest or UnsupportedApiVersions:
                return requests.HandleAsync(call);
            case DescribeTopicPartitionsRequest describe:
                return DescribeAsync(call, describe);
            case FetchRequest:
                call.FetchSession?.CloseUnlessAuthorizedBy(table, session.User, session.Terms);
                break;
        }

        if (session.NeedsLogin(table))
        {
            // Kafka has no error code for a request without a login. Close the connection, as Kafka does.
            security.Audit.NotLoggedIn(session, table, call.Header.Range.Key.ToString());
            return new ValueTask<KafkaReply>(new KafkaReply(null) { EndsConnection = true });
        }

        return session.User is not null ? HandleAsync(call, new KafkaRights(session, table))
            : AclHandler.Takes(call.Fields) ? _acls.HandleAsync(call)
            : requests.HandleAsync(call);
    }

    /// <summary>
    /// Handles DescribeTopicPartitions: authorizes and runs it as a Metadata request, then returns one page of the response.
    /// </summary>
    private async ValueTask<KafkaReply> DescribeAsync(KafkaCall call, DescribeTopicPartitionsRequest request)
    {
        ApiRange metadata = ApiVersionTable.Find((short)ApiKey.Metadata)!.Value;
        KafkaReply reply = await HandleAsync(
            call with { Header = call.Header with { Range = metadata, Version = metadata.Max }, Fields = request.ToMetadata() });
        return reply.Answer is MetadataResponse all ? reply with { Answer = request.PageOf(all) } : reply;
    }

    private async ValueTask<KafkaReply> HandleAsync(KafkaCall call, KafkaRights may)
    {
        if (RejectedWhole(call.Fields, call.Header.Version, may) is { } rejected)
        {
            AuditDenials(call, may, ids: null);
            return call.Fields is ProduceRequest { Acks: 0 } ? new KafkaReply(null) { EndsConnection = true } : new KafkaReply(rejected);
        }

        if (AclHandler.Takes(call.Fields))
        {
            return await _acls.HandleAsync(call);
        }

        TopicIds ids = await TopicIds.ResolveAsync(call.Fields, context);
        (object allowed, Func<IKafkaResponse, IKafkaResponse>? add) = KafkaRequestFilter.Split(call.Fields, may, ids);
        if (add is not null)
        {
            AuditDenials(call, may, ids);
        }

        if (call.Fields is ShareFetchRequest or DescribeShareGroupOffsetsRequest or AlterShareGroupOffsetsRequest
            or DeleteShareGroupOffsetsRequest)
        {
            call = call with { AllowsTopic = TopicCheckOf(call.Header.Range.Key, may) };
        }

        KafkaReply reply = await _filtered.HandleAsync(call, allowed, may);
        return reply.Answer is { } response
            ? reply with { Answer = KafkaRequestFilter.Show(add?.Invoke(response) ?? response, call.Fields, may) }
            // With acks=0 there is no response, so closing the connection is the only way to report a denied topic.
            : reply with { EndsConnection = reply.EndsConnection || add is not null };
    }

    private Func<Operation, string, bool> TopicCheckOf(ApiKey key, KafkaRights may) => (operation, topic) =>
    {
        List<string> denials = [];
        bool isAllowed = (may with { Table = security.Authorizer.Table, Denials = denials }).Topic(operation, topic);
        denials.ForEach(denial => security.Audit.Rejected(may.Session, $"{denial} ({key} request)"));
        return isAllowed;
    };

    /// <summary>Repeats the authorization of a rejected request or its items, to name the denied resources.</summary>
    private void AuditDenials(KafkaCall call, KafkaRights may, TopicIds? ids)
    {
        const int NamedMax = 10;
        List<string> denials = [];
        may = may with { Denials = denials };
        _ = ids is { } names
            ? KafkaRequestFilter.Split(call.Fields, may, names).Request
            : RejectedWhole(call.Fields, call.Header.Version, may);
        if (denials.Distinct(StringComparer.Ordinal).ToArray() is [_, ..] all)
        {
            string more = all.Length > NamedMax ? $", and {all.Length - NamedMax} more" : "";
            security.Audit.Rejected(call.Session, $"{string.Join(", ", all.Take(NamedMax))}{more} ({call.Header.Range.Key} request)");
        }
    }

    /// <summary>The response to a request that is rejected as a whole; null when its items are authorized one by one.</summary>
    internal static IKafkaResponse? RejectedWhole(object request, short version, KafkaRights may) => request switch
    {
        JoinGroupRequest join when !may.Group(Operation.Read, join.Group) => new JoinGroupResponse(KafkaError.GroupAuthorizationFailed),
        SyncGroupRequest sync when !may.Group(Operation.Read, sync.Group) =>
            new SyncGroupResponse(KafkaError.GroupAuthorizationFailed, null, null, default),
        HeartbeatRequest heartbeat when !may.Group(Operation.Read, heartbeat.Group) =>
            new HeartbeatResponse(KafkaError.GroupAuthorizationFailed),
        ConsumerGroupHeartbeatRequest heartbeat => RejectedHeartbeat(heartbeat.Group, heartbeat.Topics, may),
        ShareGroupHeartbeatRequest heartbeat => RejectedHeartbeat(heartbeat.Group, heartbeat.Topics, may),
        ShareFetchRequest fetch when !may.Group(Operation.Read, fetch.Group ?? "") => fetch.Respond(KafkaError.GroupAuthorizationFailed),
        AlterShareGroupOffsetsRequest alter when !may.Group(Operation.Read, alter.Group) =>
            new ChangeShareGroupOffsetsResponse(IsDeletion: false, new(KafkaError.GroupAuthorizationFailed), []),
        DeleteShareGroupOffsetsRequest delete when !may.Group(Operation.Delete, delete.Group) =>
            new ChangeShareGroupOffsetsResponse(IsDeletion: true, new(KafkaError.GroupAuthorizationFailed), []),
        LeaveGroupRequest leave when !may.Group(Operation.Read, leave.Group) =>
            new LeaveGroupResponse(KafkaError.GroupAuthorizationFailed, []),
        OffsetCommitRequest commit when !may.Group(Operation.Read, commit.Group) => new OffsetCommitResponse(
            KafkaRequestFilter.Errors(
                commit.Topics, static item => new PartitionError(item.Partition, KafkaError.GroupAuthorizationFailed))),
        OffsetDeleteRequest delete when !may.Group(Operation.Delete, delete.Group) =>
            new OffsetDeleteResponse(KafkaError.GroupAuthorizationFailed, []),

        // Before OffsetFetch version 2, the response has no group-level error code, so each partition carries the error.
        OffsetFetchRequest { Groups: [var query] } when version < 2 && !may.Group(Operation.Describe, query.Group) =>
            new OffsetFetchResponse(
                [new(query.Group, KafkaError.GroupAuthorizationFailed, KafkaRequestFilter.NoOffsets(query.Topics ?? [], KafkaError.None))]),
        InitProducerIdRequest { TransactionalId: null } when !may.AnyTopic(Operation.Write) && !may.Cluster(Operation.IdempotentWrite) =>
            new InitProducerIdResponse(KafkaError.ClusterAuthorizationFailed),
        InitProducerIdRequest or ITransactionRequest or TxnOffsetCommitRequest or ProduceRequest => RejectedTransactional(request, may),
        _ => RejectedForCluster(request, may),
    };

    private static ConsumerGroupHeartbeatResponse? RejectedHeartbeat(string group, IReadOnlyList<string>? topics, KafkaRights may) =>
        !may.Group(Operation.Read, group) ? new(KafkaError.GroupAuthorizationFailed)
        : topics?.Any(topic => !may.Topic(Operation.Describe, topic)) == true ? new(KafkaError.TopicAuthorizationFailed)
        : null;

    private static IKafkaResponse? RejectedForCluster(object request, KafkaRights may) => request switch
    {
        ElectLeadersRequest when !may.Cluster(Operation.Alter) => new ElectLeadersResponse(KafkaError.ClusterAuthorizationFailed, []),
        AlterReassignmentsRequest alter when !may.Cluster(Operation.Alter) =>
            new AlterReassignmentsResponse(KafkaError.ClusterAuthorizationFailed, alter.MayChangeFactor, []),
        ListReassignmentsRequest when !may.Cluster(Operation.Describe) =>
            new ListReassignmentsResponse(KafkaError.ClusterAuthorizationFailed),
        DescribeQuorumRequest when !may.Cluster(Operation.Describe) => new DescribeQuorumResponse(KafkaError.ClusterAuthorizationFailed),
        ListConfigResourcesRequest when !may.Cluster(Operation.DescribeConfigs) =>
            new ListConfigResourcesResponse(KafkaError.ClusterAuthorizationFailed, []),
        DescribeClientQuotasRequest when !may.Cluster(Operation.DescribeConfigs) =>
            new DescribeClientQuotasResponse(KafkaError.ClusterAuthorizationFailed, []),
        AlterClientQuotasRequest alter when !may.Cluster(Operation.AlterConfigs) => new AlterClientQuotasResponse(
            [.. alter.Entries.Select(static entry => new AlteredQuota(entry.Entity, KafkaError.ClusterAuthorizationFailed))]),
        DescribeLogDirsRequest when !may.Cluster(Operation.Describe) =>
            new DescribeLogDirsResponse(KafkaError.ClusterAuthorizationFailed, "", [], -1, -1),
        DescribeAclsRequest when !may.Cluster(Operation.Describe) => new DescribeAclsResponse(KafkaError.ClusterAuthorizationFailed, []),
        CreateAclsRequest create when !may.Cluster(Operation.Alter) =>
            new CreateAclsResponse([.. create.Entries.Select(static _ => (KafkaError.ClusterAuthorizationFailed, (string?)null))]),
        DeleteAclsRequest delete when !may.Cluster(Operation.Alter) =>
            new DeleteAclsResponse(
                [.. delete.Filters.Select(static _ => (KafkaError.ClusterAuthorizationFailed, (IReadOnlyList<AclEntry>)[]))]),
        DescribeScramUsersRequest when !may.Cluster(Operation.Describe) =>
            new DescribeScramUsersResponse(KafkaError.ClusterAuthorizationFailed, []),
        AlterScramUsersRequest alter when !may.Cluster(Operation.Alter) => new AlterScramUsersResponse(
            [
                .. alter.Deletions.Select(static item => item.User)
                .Concat(alter.Upsertions.Select(static item => item.User))
                .Distinct(StringComparer.Ordinal)
                .Select(static user => (user, KafkaError.ClusterAuthorizationFailed, (string?)null)),
            ]),
        _ => null,
    };

    private static IKafkaResponse? RejectedTransactional(object request, KafkaRights may)
    {
        const KafkaError IdDenied = KafkaError.TransactionalIdAuthorizationFailed;
        (string? id, string? group) = request switch
        {
            ProduceRequest produce => (produce.TransactionalId, null),
            InitProducerIdRequest init => (init.TransactionalId, null),
            AddOffsetsToTxnRequest add => (add.TransactionalId, add.Group),
            TxnOffsetCommitRequest commit => (commit.TransactionalId, commit.Group),
            _ => (((ITransactionRequest)request).TransactionalId, (string?)null),
        };
        if (id is not null && !may.Transaction(Operation.Write, id))
        {
            return request is ProduceRequest produce
                ? new ProduceResponse(
                    KafkaRequestFilter.Errors(produce.Topics, static item => new ProducedPartition(item.Partition, IdDenied)))
                : CoordinatorErrors.Reject(request, IdDenied);
        }

        return group is not null && !may.Group(Operation.Read, group)
            ? CoordinatorErrors.Reject(request, KafkaError.GroupAuthorizationFailed)
            : request is AddPartitionsToTxnRequest partitions && !partitions.Topics.All(topic => may.Topic(Operation.Write, topic.Topic))
                ? partitions.Respond((topic, _) =>
                    may.Topic(Operation.Write, topic) ? KafkaError.OperationNotAttempted : KafkaError.TopicAuthorizationFailed)
            : null;
    }
}
