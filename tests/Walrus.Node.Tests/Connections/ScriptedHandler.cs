using System.Text;
using System.Threading.Channels;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Security;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Connections;

/// <summary>A handler whose requests wait until the test answers them.</summary>
internal sealed class ScriptedHandler(RequestKind kind) : ICommandHandler
{
    private readonly Channel<(string Payload, TaskCompletionSource<Reply> Answer)> _started =
        Channel.CreateUnbounded<(string, TaskCompletionSource<Reply>)>();

    public IEnumerable<RequestKind> Kinds => [kind];

    public int Started => _started.Reader.Count;

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left)
    {
        TaskCompletionSource<Reply> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _started.Writer.TryWrite((Encoding.UTF8.GetString(request.Payload), answer));
        return new ValueTask<Reply>(answer.Task);
    }

    /// <summary>The next request that was started, in order of starting.</summary>
    public ValueTask<(string Payload, TaskCompletionSource<Reply> Answer)> NextAsync() => _started.Reader.ReadAsync();
}

/// <summary>A handler that waits until its client leaves.</summary>
internal sealed class WaitingHandler(RequestKind kind) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [kind];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => WaitAsync(left);

    private static async ValueTask<Reply> WaitAsync(CancellationToken left)
    {
        await Task.Delay(Timeout.Infinite, left).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Reply.Empty;
    }
}

/// <summary>A handler that answers at once.</summary>
internal sealed class InstantHandler(RequestKind kind, Func<Reply> answer) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds => [kind];

    public int Calls { get; private set; }

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left)
    {
        Calls++;
        return new ValueTask<Reply>(answer());
    }
}
