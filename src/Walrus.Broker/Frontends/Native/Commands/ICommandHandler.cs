using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Executes authorized native commands: calls a service and encodes its result.</summary>
internal interface ICommandHandler
{
    IEnumerable<RequestKind> Kinds { get; }

    /// <summary>
    /// Starts a request. Before this method returns, the request must be queued in its final order, and any payload that is needed later
    /// must be copied. Expected failures become <c>ERR</c> responses; only bugs throw. <paramref name="left"/> is cancelled when the client
    /// disconnects.
    /// </summary>
    ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left);
}
