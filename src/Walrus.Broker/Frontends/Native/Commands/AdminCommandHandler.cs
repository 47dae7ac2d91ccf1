using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Handles the <see cref="AdminCommands"/>.</summary>
internal sealed class AdminCommandHandler(AdminRequestRouter router) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => AdminCommands.Kinds;

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) =>
        Reply.OfAsync(router.ExecuteAsync(session, request.Admin!, request.Topic), static json => Reply.Json(json));
}
