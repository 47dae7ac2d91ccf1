using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>The operations that a client may perform, so that the console offers no others. Each request is still authorized.</summary>
internal sealed record SessionRights(
    IReadOnlyList<string> Cluster, IReadOnlyList<string> Topic, IReadOnlyList<string> Group, IReadOnlyList<string> Transaction)
{
    /// <summary>Without the query parameter <c>topic</c> or <c>group</c>, an operation is listed if any such resource allows it.</summary>
    public static SessionRights Of(ApiCall call, Authorizer authorizer)
    {
        return new SessionRights(
            List(ResourceKind.Cluster, Grant.ClusterName),
            List(ResourceKind.Topic, call.Parameter("topic")),
            List(ResourceKind.Group, call.Parameter("group")),
            List(ResourceKind.TransactionalId, name: null));

        string[] List(ResourceKind resource, string? name) =>
        [
            .. from operation in Enum.GetValues<Operation>()
               where operation is not (Operation.None or Operation.All) && May(operation, resource, name)
               select AccessMapper.Word(operation),
        ];

        bool May(Operation operation, ResourceKind resource, string? name) => name is null
            ? authorizer.MayAll(call.Session) || call.Session.MayAny(authorizer.Table, operation, resource)
            : authorizer.May(call.Session, operation, resource, name);
    }
}
