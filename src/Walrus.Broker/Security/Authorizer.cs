using Walrus.Broker.Results;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>Authorizes native and HTTP requests against this node's current access table.</summary>
internal sealed class Authorizer(Func<AccessTable> newest, bool recovers, AuditLog audit)
{
    /// <summary>The largest request before login. Equal to the default of Kafka's <c>sasl.server.max.receive.size</c>.</summary>
    public const int PreLoginBytesMax = 512 * 1024;

    private readonly RequestRight[] _rights = [.. Enum.GetValues<RequestKind>().Select(kind => RequestRight.All[kind])];

    /// <summary>The newest users and grants.</summary>
    public AccessTable Table => newest();

    /// <summary>Whether the client must log in before it is served.</summary>
    public bool NeedsLogin(ClientSession session) => session.NeedsLogin(Table) && !MayAll(session);

    /// <summary>The size limit of the client's next request, given the front end's own <paramref name="limit"/>.</summary>
    public int RequestBytesMax(ClientSession session, int limit) => NeedsLogin(session) ? Math.Min(limit, PreLoginBytesMax) : limit;

    /// <inheritdoc cref="Authorize(ClientSession, RequestKind, TopicName, string?)"/>
    public BrokerError? Authorize(ClientSession session, AdminRequest request, TopicName topic) =>
        Authorize(session, AdminCommands.KindOf(request), topic, request switch
        {
            GroupDetailsRequest describe => describe.Group,
            ResetOffsetsRequest reset => reset.Group,
            DeleteGroupRequest delete => delete.Group,
            DeleteOffsetsRequest delete => delete.Group,
            GroupConfigsRequest configs => configs.Group,
            ConfigureGroupRequest configure => configure.Group,
            RetryDeadLettersRequest retry => retry.Group,
            ListDeadLettersRequest letters => letters.Group,
            DiscardDeadLettersRequest discard => discard.Group,
            QueueStatusRequest status => status.Group,
            UnblockRecordRequest unblock => unblock.Group,
            CreateQueueRequest queue => queue.Group,
            DeclareQueueRequest queue => queue.Group,
            _ => null,
        }) ?? (request is CreateTopicRequest { Settings: { } settings } ? AuthorizeTarget(session, settings, existing: null) : null);

    /// <summary>
    /// Authorizes a schedule target in <paramref name="settings"/>. The broker writes to it on behalf of this user, and thereby reveals the
    /// records of an <paramref name="existing"/> topic.
    /// </summary>
    public BrokerError? AuthorizeTarget(ClientSession session, SettingsPatch settings, TopicName? existing) =>
        TopicName.TryParse(settings.Configs?.GetValueOrDefault(ScheduleNames.Target)?.Trim(), out TopicName target)
            ? Authorize(session, RequestKind.Put, target) ?? (existing is { } topic ? Authorize(session, RequestKind.Read, topic) : null)
            : null;

    /// <summary>Returns null if the client may perform the operation. Otherwise audits the denial and returns the error.</summary>
    public BrokerError? Authorize(ClientSession session, RequestKind kind, TopicName name = default, string? group = null)
    {
        AccessTable table = Table;
        if ((session.User is null && table.Mode == AccessMode.Open) || MayAll(session))
        {
            return null;
        }

        RequestRight right = _rights[(int)kind];
        if (kind is not (RequestKind.Auth or RequestKind.Invalid) && session.NeedsLogin(table)
            && !(kind == RequestKind.WhoAmI && session.User is null))
        {
            audit.NotLoggedIn(session, table, kind.ToString());
            string? wrongKind = session.FindWrongKind(table);
            return new BrokerError(
                BrokerErrorCode.Unauthenticated, wrongKind is null ? AccessErrors.LogIn : $"{AccessErrors.NotAuthenticated}: {wrongKind}");
        }

        if (right.Operation == Operation.None || (kind == RequestKind.Groups && ShowsCluster(session)))
        {
            return null;
        }

        string topic = name.Value;
        group = kind == RequestKind.Get ? CursorName.Shared.Value : group;
        bool isAllowed = right.Resource switch
        {
            ResourceKind.Topic when right.IsTopicOptional && topic.Length == 0 => true,
            ResourceKind.Topic => session.May(table, right.Operation, ResourceKind.Topic, topic)
                || (right.Operation == Operation.Create && session.May(table, Operation.Create, ResourceKind.Cluster, Grant.ClusterName)),
            ResourceKind.Cluster => session.May(table, right.Operation, ResourceKind.Cluster, Grant.ClusterName),
            _ => session.MayAny(table, right.Operation, ResourceKind.Topic),
        };
        string? rejected = isAllowed ? null : right.Resource == ResourceKind.Topic ? $"{right.Words} topic {topic}" : right.Words;
        if (isAllowed
            && right.GroupOperation != Operation.None
            && !session.May(table, right.GroupOperation, ResourceKind.Group, group!))
        {
            rejected = right.GroupOperation switch
            {
                _ when kind == RequestKind.Get => $"advance the shared cursor of topic {topic}, which needs read on the group {group}",
                Operation.AlterConfigs => $"configure group {group}",
                Operation.DescribeConfigs => $"see the configs of group {group}",
                _ => $"use group {group}",
            };
        }

        return rejected is null ? null : Deny(session, rejected);
    }

    /// <summary>Whether the client may perform an operation. Audits nothing.</summary>
    public bool May(ClientSession session, Operation operation, ResourceKind resource, string name) =>
        MayAll(session) || session.May(Table, operation, resource, name);

    /// <summary>
    /// Audits a denial and returns its error. <paramref name="action"/> is the phrase that follows "may not" in the message.
    /// </summary>
    public BrokerError Deny(ClientSession session, string action)
    {
        audit.Rejected(session, action);
        return new BrokerError(BrokerErrorCode.Forbidden, AccessErrors.MayNot(session.User, action));
    }

    /// <summary>Whether the client may describe the topic.</summary>
    public bool Shows(ClientSession session, TopicName topic) => ShowsTopic(session, topic.Value);

    /// <summary>Whether the client may describe a topic of this name, which need not be valid.</summary>
    public bool ShowsTopic(ClientSession session, string name) => MayAll(session) || session.Sees(Table, ResourceKind.Topic, name);

    /// <summary>Whether the client may see the consumer group in lists.</summary>
    public bool Shows(ClientSession session, CursorName group) => ShowsGroup(session, group.Value);

    /// <summary>Whether the client may see a consumer group in lists. Accepts any Kafka group ID.</summary>
    public bool ShowsGroup(ClientSession session, string group) => ShowsCluster(session) || session.Sees(Table, ResourceKind.Group, group);

    /// <summary>Whether the client may see a transactional ID in lists.</summary>
    public bool ShowsTransaction(ClientSession session, string id) =>
        MayAll(session) || session.Sees(Table, ResourceKind.TransactionalId, id);

    /// <summary>Whether the client may describe the cluster. As in Kafka, that includes listing all groups.</summary>
    public bool ShowsCluster(ClientSession session) => MayAll(session) || session.Sees(Table, ResourceKind.Cluster, Grant.ClusterName);

    /// <summary>Whether the client bypasses authorization: a loopback client in recovery mode.</summary>
    public bool MayAll(ClientSession session) => recovers && session.IsLocal;
}
