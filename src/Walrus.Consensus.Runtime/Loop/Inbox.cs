using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// What waits for the host's loop, bounded: messages are dropped when there is no room, because Raft repeats them; callers with requests wait; ticks and
/// reports add up. Written by any thread, read by the loop.
/// </summary>
internal sealed class Inbox
{
    private readonly Channel<Message> _messages =
        Channel.CreateBounded<Message>(new BoundedChannelOptions(Limits.RaftInboxMessagesMax) { SingleReader = true });

    private readonly Channel<HostRequest> _requests =
        Channel.CreateBounded<HostRequest>(new BoundedChannelOptions(Limits.RaftRequestsMax) { SingleReader = true });

    private readonly WakeSignal _signal = new(); // However often it is raised, the loop wakes once and then looks at everything.
    private ImmutableHashSet<NodeId> _unreachable = [];
    private long _messageBytes;
    private int _ticks;
    private volatile bool _isClosed;

    /// <summary>True once the loop is to end.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>False when it was dropped, because too many or too large ones wait, or because the loop has stopped.</summary>
    public bool TryAdd(Message message)
    {
        long bytes = BytesOf(message);
        if (Interlocked.Add(ref _messageBytes, bytes) > Limits.RaftInboxBytesMax || !_messages.Writer.TryWrite(message))
        {
            _ = Interlocked.Add(ref _messageBytes, -bytes);
            return false;
        }

        Wake();
        return true;
    }

    /// <summary>Completes when the request waits for the loop; false when there is none any more.</summary>
    public async ValueTask<bool> AddAsync(HostRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await _requests.Writer.WriteAsync(request, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            return false;
        }

        Wake();
        return true;
    }

    /// <summary>So many ticks of the clock have passed.</summary>
    public void AddTicks(int count)
    {
        _ = Interlocked.Add(ref _ticks, count);
        Wake();
    }

    /// <summary>The link to <paramref name="node"/> lost messages.</summary>
    public void AddUnreachable(NodeId node)
    {
        // The core ignores non-members, and the set stays small.
        _ = ImmutableInterlocked.Update(ref _unreachable, nodes => nodes.Count < Limits.MembersMax ? nodes.Add(node) : nodes);
        Wake();
    }

    /// <summary>Lets the loop look again.</summary>
    public void Wake() => _signal.Raise();

    /// <summary>The loop is to end; requests that wait in vain from now on say so.</summary>
    public void Close()
    {
        _isClosed = true;
        _ = _requests.Writer.TryComplete();
        _ = _messages.Writer.TryComplete();
        Wake();
    }

    /// <summary>Completes when something may have come.</summary>
    public ValueTask WaitAsync() => _signal.WaitAsync();

    /// <summary>The next message.</summary>
    public bool TryTake([NotNullWhen(true)] out Message? message)
    {
        bool isThere = _messages.Reader.TryRead(out message);
        if (isThere)
        {
            _ = Interlocked.Add(ref _messageBytes, -BytesOf(message!));
        }

        return isThere;
    }

    /// <summary>The next request.</summary>
    public bool TryTake([NotNullWhen(true)] out HostRequest? request) => _requests.Reader.TryRead(out request);

    /// <summary>The ticks since the last call.</summary>
    public int TakeTicks() => Interlocked.Exchange(ref _ticks, 0);

    /// <summary>Nodes reported since the last call; empty in nearly all cases.</summary>
    public NodeId[] TakeUnreachable() => Interlocked.Exchange(ref _unreachable, []) is { IsEmpty: false } nodes ? [.. nodes.Order()] : [];

    private static long BytesOf(Message message) => message switch
    {
        AppendRequest append => Limits.LogEntryOverheadBytes + append.Entries.Sum(entry => (long)entry.Bytes),
        SnapshotChunk chunk => Limits.LogEntryOverheadBytes + chunk.Data.Length,
        _ => Limits.LogEntryOverheadBytes,
    };
}
