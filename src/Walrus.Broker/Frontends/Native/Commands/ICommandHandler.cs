using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Executes authorized native commands: calls a service and encodes its result.</summary>
internal interface ICommandHandler
{
    IEnumerable<RequestKind> Kinds { get; }

    /// <summary>
    /// Starts a request. Before returning, the handler fixes the request's order and copies any payload that it still needs. Expected
    /// failures become <c>ERR</c> responses; only bugs throw. <paramref name="left"/> signals that the client disconnected.
    /// </summary>
    ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left);
}
