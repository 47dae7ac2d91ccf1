using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>Evaluates one client's permissions against a snapshot of the ACLs.</summary>
internal readonly record struct KafkaRights(ClientSession Session, AccessTable Table)
{
    /// <summary>The operations that Kafka reports in a topic's authorized operations.</summary>
    private static readonly Operation[] OfTopics =
    [
        Operation.Read, Operation.Write, Operation.Create, Operation.Delete, Operation.Alter, Operation.Describe,
        Operation.DescribeConfigs, Operation.AlterConfigs,
    ];

    private static readonly Operation[] OfCluster =
        [
            Operation.Create, Operation.Alter, Operation.Describe, Operation.ClusterAction, Operation.DescribeConfigs,
            Operation.AlterConfigs, Operation.IdempotentWrite,
        ];

    private static readonly Operation[] OfGroups = [Operation.Read, Operation.Delete, Operation.Describe];

    /// <summary>If set, collects the operations that are denied.</summary>
    public List<string>? Denials { get; init; }

    public bool CreateTopic(string name) => (this with { Denials = null }).Cluster(Operation.Create) || Topic(Operation.Create, name);

    public bool Topic(Operation operation, string name) => May(operation, ResourceKind.Topic, name);

    public bool Group(Operation operation, string name) => May(operation, ResourceKind.Group, name);

    public bool Transaction(Operation operation, string name) => May(operation, ResourceKind.TransactionalId, name);

    public bool Cluster(Operation operation) => May(operation, ResourceKind.Cluster, Grant.ClusterName);

    public bool AnyTopic(Operation operation) => Session.MayAny(Table, operation, ResourceKind.Topic);

    /// <summary>Returns Kafka's authorized-operations bit field.</summary>
    public int BitsOf(string topic)
    {
        KafkaRights may = this;
        return OfTopics.Where(operation => may.Topic(operation, topic)).Sum(static operation => 1 << (int)operation);
    }

    /// <inheritdoc cref="BitsOf"/>
    public int BitsOfGroup(string group)
    {
        KafkaRights may = this;
        return OfGroups.Where(operation => may.Group(operation, group)).Sum(static operation => 1 << (int)operation);
    }

    /// <inheritdoc cref="BitsOf"/>
    public int BitsOfCluster()
    {
        KafkaRights may = this;
        return OfCluster.Where(operation => may.Cluster(operation)).Sum(static operation => 1 << (int)operation);
    }

    private bool May(Operation operation, ResourceKind resource, string name)
    {
        bool isAllowed = Session.May(Table, operation, resource, name);
        if (!isAllowed)
        {
            Denials?.Add(AccessMapper.Describe(operation, resource, name[..Math.Min(name.Length, NameRules.CharsMax)]));
        }

        return isAllowed;
    }
}
