using Walrus.Broker.Access;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>Carries out one kind of command.</summary>
internal interface ICommandHandler
{
    /// <summary>The kind that it is for.</summary>
    RequestKind Kind { get; }

    /// <summary>
    /// Starts the command. Everything that must be in order (offsets, cursor turns) is decided before this returns, and the request's
    /// memory is not touched afterwards; the task completes with the answer. Faults of the store become <c>ERR</c> answers; only defects throw.
    /// </summary>
    ValueTask<Reply> HandleAsync(in Request request);

    /// <summary>
    /// The same for a command that may wait for something to come: <paramref name="left"/> is cancelled when its client sends nothing more, which mostly means
    /// that it has gone.
    /// </summary>
    ValueTask<Reply> HandleAsync(in Request request, CancellationToken left) => HandleAsync(request);

    /// <summary>The same for a command whose answer depends on its client.</summary>
    ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => HandleAsync(request, left);
}
