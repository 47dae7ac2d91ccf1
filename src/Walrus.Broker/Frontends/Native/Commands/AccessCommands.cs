using System.Collections.Immutable;
using System.Diagnostics;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>ACCESS lists or changes users and grants.</summary>
internal sealed class AccessCommands(AccessService access, TopicLookup lookup, IClusterView view, AuditLog audit) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [RequestKind.Access, RequestKind.SetAccess];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Access => DescribeAsync(),
        RequestKind.SetAccess => ChangeAsync(session, request.Access!),
        _ => throw new UnreachableException(),
    };

    private async ValueTask<Reply> DescribeAsync() => await lookup.CatchUpAsync() is { } stale
        ? Reply.Of(stale)
        : Reply.Json(AccessMapper.Of(view.State.Access), ProtocolJson.Default.AccessDocument);

    private async ValueTask<Reply> ChangeAsync(ClientSession session, AccessPatch patch)
    {
        string? problem = null;
        BrokerError? error = await access.UpdateAsync(session, state =>
        {
            (ImmutableArray<AccessChange> changes, problem) = AccessMapper.Read(patch, state.Access, state.Level);
            return problem is null ? changes : [];
        });
        if (problem is null && error is null)
        {
            audit.Changed(session, AccessMapper.Describe(patch));
            return Reply.Ok;
        }

        return problem is null ? Reply.Of(error) : Reply.Error(AccessErrors.InvalidAccess(problem));
    }
}
