using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Routes a native request to its handler.</summary>
internal sealed class CommandDispatcher
{
    private readonly ICommandHandler?[] _handlers = new ICommandHandler?[Enum.GetValues<RequestKind>().Length];

    /// <summary>Accepts at most one handler per command.</summary>
    public CommandDispatcher(IEnumerable<ICommandHandler> handlers)
    {
        foreach ((RequestKind kind, ICommandHandler handler) in handlers.SelectMany(static one => one.Kinds.Select(kind => (kind, one))))
        {
            if (_handlers[(int)kind] is not null)
            {
                throw new ArgumentException($"More than one handler is registered for the command {kind}.", nameof(handlers));
            }

            _handlers[(int)kind] = handler;
        }
    }

    /// <summary>Returns true while clients must use another node. The commands that diagnose this node still work.</summary>
    public Func<bool> IsOutOfService { get; init; } = static () => false;

    /// <inheritdoc cref="ICommandHandler.HandleAsync(ClientSession, in Request, CancellationToken)"/>
    public ValueTask<Reply> DispatchAsync(ClientSession session, in Request request, CancellationToken left)
    {
        if (request.Kind == RequestKind.Invalid)
        {
            return new ValueTask<Reply>(Reply.Error(request.Error ?? ErrorTexts.UnknownCommand));
        }

        if (request.Kind is not (RequestKind.Cluster or RequestKind.Metrics) && IsOutOfService())
        {
            return new ValueTask<Reply>(Reply.Error(ErrorTexts.NodeOutOfService));
        }

        return _handlers[(int)request.Kind] is { } handler
            ? handler.HandleAsync(session, request, left)
            : new ValueTask<Reply>(Reply.Error(ErrorTexts.UnknownCommand));
    }
}
