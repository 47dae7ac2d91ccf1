using System.Collections.Immutable;
using Walrus.Broker.Access;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Commands.Operators;

/// <summary>
/// <c>ACCESS json</c>: changes users and grants. Made for the newest table: when another client changes it at the same moment, the change is worked out again.
/// </summary>
internal sealed class SetAccessHandler(IClusterView view, IMetadataProposer proposer, AuditLog audit, TimeProvider time) : ICommandHandler
{
    public RequestKind Kind => RequestKind.SetAccess;

    public ValueTask<Reply> HandleAsync(in Request request) => throw new InvalidOperationException("Changes of users and grants need the client's session, for the audit log.");

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => ChangeAsync(session, request.Access!);

    private async ValueTask<Reply> ChangeAsync(ClientSession session, AccessPatch patch)
    {
        MetadataChanges changes = new(proposer, time);
        while (true)
        {
            AccessTable table = view.State.Access;
            (ImmutableArray<AccessChange> wanted, string? problem) = AccessText.Read(patch, table);
            if (problem is not null)
            {
                return Reply.Error(AccessErrors.InvalidAccess(problem));
            }

            bool isOutdated = false;
            Reply reply = await changes.ChangeAsync(new ChangeAccess(table.Version, wanted), static _ => Reply.Ok, refusal => isOutdated = refusal == MetadataRefusal.AccessChanged);
            if (!isOutdated || ReferenceEquals(view.State.Access, table))
            {
                if (reply.Outcome == ReplyOutcome.Ok)
                {
                    audit.Changed(session, AccessText.Describe(patch));
                }

                return reply;
            }
        }
    }
}
