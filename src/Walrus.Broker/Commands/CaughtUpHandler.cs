using Walrus.Broker.Access;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// Runs a command that lists metadata only after this node has caught up, so that a stale list never passes for a complete one.
/// The command must have no payload: the request's memory is reused during the wait.
/// </summary>
internal sealed class CaughtUpHandler(TopicLookup topics, ICommandHandler inner) : ICommandHandler
{
    public RequestKind Kind => inner.Kind;

    public ValueTask<Reply> HandleAsync(in Request request) => RunAsync(request, copy => inner.HandleAsync(copy));

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) =>
        RunAsync(request, copy => inner.HandleAsync(session, copy, left));

    private async ValueTask<Reply> RunAsync(Request request, Func<Request, ValueTask<Reply>> handle) => await topics.TryCatchUpAsync()
        ? await handle(request)
        : Reply.Error(ErrorTexts.Unavailable("this node cannot reach the metadata leader; retry or use another node"));
}
