using System.Text.Json;
using Confluent.Kafka.Admin;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>An ACL of the source.</summary>
/// <param name="Principal">Kafka's principal, such as <c>User:shop</c>.</param>
/// <param name="Name">The resource's name or prefix.</param>
/// <param name="Grant">The grant with that principal as its user. Null if Walrus lacks the resource type or the operation.</param>
internal sealed record SourceAcl(string Principal, string Name, GrantDocument? Grant)
{
    /// <summary>Confluent.Kafka has no name for this value of librdkafka.</summary>
    private const ResourceType TransactionalId = (ResourceType)5;

    public static SourceAcl Of(AclBinding acl)
    {
        var entry = acl.Entry;
        var pattern = acl.Pattern;
        var resource = pattern.Type switch
        {
            ResourceType.Topic => "topic",
            ResourceType.Group => "group",
            ResourceType.Broker => "cluster",
            TransactionalId => "transactional-id",
            _ => null,
        };
        if (resource is null || entry.Operation is < AclOperation.All or > AclOperation.IdempotentWrite)
        {
            return new SourceAcl(entry.Principal, pattern.Name, Grant: null);
        }

        var operation = JsonNamingPolicy.KebabCaseLower.ConvertName($"{entry.Operation}");
        var isPrefix = pattern.ResourcePatternType == ResourcePatternType.Prefixed;
        var isDenied = entry.PermissionType != AclPermissionType.Allow;
        var grant = new GrantDocument(entry.Principal, operation, resource, pattern.Name, isPrefix, entry.Host, isDenied);
        return new SourceAcl(entry.Principal, pattern.Name, grant);
    }
}
