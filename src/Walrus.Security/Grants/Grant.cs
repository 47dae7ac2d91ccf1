using System.Text;

namespace Walrus.Security;

/// <summary>The resource type of a grant. The values match Kafka's wire codes.</summary>
public enum ResourceKind : byte
{
    /// <summary>No resource type. Not valid in a grant.</summary>
    None = 0,

    /// <summary>Topics, by name.</summary>
    Topic = 2,

    /// <summary>Consumer groups, by name.</summary>
    Group = 3,

    /// <summary>The cluster; its name is always <see cref="Grant.ClusterName"/>.</summary>
    Cluster = 4,

    /// <summary>Transactional IDs, by name.</summary>
    TransactionalId = 5,
}

/// <summary>How a grant matches resource names. The values match Kafka's wire codes.</summary>
public enum NamePattern : byte
{
    /// <summary>No pattern type. Not valid in a grant.</summary>
    None = 0,

    /// <summary>Matches the exact name, or every name if it is <see cref="Grant.Any"/>.</summary>
    Literal = 3,

    /// <summary>Matches every name that starts with the grant's name.</summary>
    Prefix = 4,
}

/// <summary>The operation that a grant allows or denies. The values match Kafka's wire codes.</summary>
public enum Operation : byte
{
    /// <summary>No operation. Not valid in a grant.</summary>
    None = 0,

    /// <summary>All operations.</summary>
    All = 2,

    /// <summary>Read records, or join a consumer group.</summary>
    Read = 3,

    /// <summary>Produce records.</summary>
    Write = 4,

    /// <summary>Create topics.</summary>
    Create = 5,

    /// <summary>Delete a topic or its entries, or a group.</summary>
    Delete = 6,

    /// <summary>Add partitions to a topic, or change the cluster's nodes, users and grants.</summary>
    Alter = 7,

    /// <summary>List the resource and view its state.</summary>
    Describe = 8,

    /// <summary>Kafka's inter-broker operation. Stored for compatibility only.</summary>
    ClusterAction = 9,

    /// <summary>View the resource's configuration.</summary>
    DescribeConfigs = 10,

    /// <summary>Change the resource's configuration.</summary>
    AlterConfigs = 11,

    /// <summary>Use an idempotent producer. Write permission on any topic also allows this.</summary>
    IdempotentWrite = 12,
}

/// <summary>An ACL entry, with the same fields as in Kafka.</summary>
/// <param name="User">The user or group name, or <see cref="Any"/> for all users.</param>
/// <param name="Host">The client's IP address, or <see cref="Any"/>.</param>
/// <param name="Resource">The resource type.</param>
/// <param name="Name">The resource name or prefix.</param>
/// <param name="Pattern">Whether the name is literal or a prefix.</param>
/// <param name="Operation">The operation.</param>
/// <param name="IsDenied">True for a deny rule, which overrides every allow rule.</param>
public readonly record struct Grant(
    string User, string Host, ResourceKind Resource, string Name, NamePattern Pattern, Operation Operation, bool IsDenied)
    : IComparable<Grant>
{
    /// <summary>The wildcard that matches every user, host or resource name.</summary>
    public const string Any = "*";

    /// <summary>The fixed name of the cluster resource.</summary>
    public const string ClusterName = "kafka-cluster";

    /// <summary>Whether <see cref="User"/> names a group of a token's groups claim.</summary>
    public bool IsGroup { get; init; }

    /// <summary>Whether all fields are valid.</summary>
    public bool IsValid =>
        IsText(User) && IsText(Host) && IsText(Name) && !(IsGroup && User == Any)
        && Resource is ResourceKind.Topic or ResourceKind.Group or ResourceKind.Cluster or ResourceKind.TransactionalId
        && Pattern is NamePattern.Literal or NamePattern.Prefix
        && Operation is >= Operation.All and <= Operation.IdempotentWrite
        && (Resource != ResourceKind.Cluster || (Name == ClusterName && Pattern == NamePattern.Literal));

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(Grant left, Grant right) => left.CompareTo(right) < 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(Grant left, Grant right) => left.CompareTo(right) > 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(Grant left, Grant right) => left.CompareTo(right) <= 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(Grant left, Grant right) => left.CompareTo(right) >= 0;

    /// <summary>Whether the grant names this user, and not a group with the same name.</summary>
    public bool IsOfUser(string name) => !IsGroup && User == name;

    /// <summary>Orders grants by resource, then by user, host and operation.</summary>
    public int CompareTo(Grant other)
    {
        int order = ((byte)Resource).CompareTo((byte)other.Resource);
        order = order != 0 ? order : string.CompareOrdinal(Name, other.Name);
        order = order != 0 ? order : ((byte)Pattern).CompareTo((byte)other.Pattern);
        order = order != 0 ? order : string.CompareOrdinal(User, other.User);
        order = order != 0 ? order : IsGroup.CompareTo(other.IsGroup);
        order = order != 0 ? order : string.CompareOrdinal(Host, other.Host);
        order = order != 0 ? order : ((byte)Operation).CompareTo((byte)other.Operation);
        return order != 0 ? order : IsDenied.CompareTo(other.IsDenied);
    }

    /// <summary>Whether a user, host or resource name is non-empty, within the length limit and free of control characters.</summary>
    internal static bool IsText(string? text) =>
        !string.IsNullOrEmpty(text)
        && text.Length <= Security.User.NameBytesMax
        && Encoding.UTF8.GetByteCount(text) <= Security.User.NameBytesMax
        && !text.Any(char.IsControl);
}
