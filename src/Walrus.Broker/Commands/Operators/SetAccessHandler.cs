using System.Collections.Immutable;
using Walrus.Broker.Access;
using Walrus.Cluster;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Commands.Operators;

/// <summary><c>ACCESS json</c>: changes users and grants.</summary>
internal sealed class SetAccessHandler(AccessUpdater updater, AuditLog audit) : ICommandHandler
{
    public RequestKind Kind => RequestKind.SetAccess;

    public ValueTask<Reply> HandleAsync(in Request request) => throw new InvalidOperationException("Changes of users and grants need the client's session, for the audit log.");

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => ChangeAsync(session, request.Access!);

    private async ValueTask<Reply> ChangeAsync(ClientSession session, AccessPatch patch)
    {
        string? problem = null;
        MetadataResult? result = await updater.UpdateAsync(session, state =>
        {
            (ImmutableArray<AccessChange> changes, problem) = AccessText.Read(patch, state.Access, state.Level);
            return problem is null ? changes : [];
        });
        if (problem is null && result is { IsSuccess: true })
        {
            audit.Changed(session, AccessText.Describe(patch));
            return Reply.Ok;
        }

        return Reply.Error(
            problem is not null ? AccessErrors.InvalidAccess(problem)
            : result is { } rejected ? RefusalTexts.Describe(rejected)
            : ErrorTexts.OutcomeUnknown("the cluster's leader did not respond in time"));
    }
}
