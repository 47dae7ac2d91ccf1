using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// The event loop's bounded input queues, with many writers and one reader. When full, Raft messages are dropped (Raft retransmits) and
/// local requests wait. Ticks and unreachable reports are coalesced.
/// </summary>
internal sealed class Inbox
{
    /// <summary>Maximum queued inbound Raft messages. Further messages are dropped, and Raft resends them.</summary>
    public const int MessagesMax = 4_096;

    /// <summary>Maximum bytes of queued inbound Raft messages.</summary>
    public const long BytesMax = 64L * 1024 * 1024;

    /// <summary>Maximum queued local Raft requests. Further callers wait.</summary>
    public const int RequestsMax = 4_096;

    private readonly Channel<Message> _messages =
        Channel.CreateBounded<Message>(new BoundedChannelOptions(MessagesMax) { SingleReader = true });

    private readonly Channel<HostRequest> _requests =
        Channel.CreateBounded<HostRequest>(new BoundedChannelOptions(RequestsMax) { SingleReader = true });

    private readonly WakeSignal _signal = new(); // Several signals coalesce into one wake-up.
    private ImmutableHashSet<NodeId> _unreachable = [];
    private long _messageBytes;
    private int _ticks;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    public int RequestCount => _requests.Reader.Count;

    /// <summary>Returns false if the message was dropped because the queue is full or closed.</summary>
    public bool TryAdd(Message message)
    {
        long bytes = BytesOf(message);
        if (Interlocked.Add(ref _messageBytes, bytes) > BytesMax || !_messages.Writer.TryWrite(message))
        {
            _ = Interlocked.Add(ref _messageBytes, -bytes);
            return false;
        }

        Wake();
        return true;
    }

    /// <summary>Enqueues a request, waiting for capacity. Returns false if the inbox is closed.</summary>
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

    public void AddTicks(int count)
    {
        _ = Interlocked.Add(ref _ticks, count);
        Wake();
    }

    /// <summary>Tells the Raft event loop that messages to <paramref name="node"/> were lost.</summary>
    public void AddUnreachable(NodeId node)
    {
        // Limit the set to the maximum number of Raft members. It may contain nodes that are not members, which the Raft core ignores.
        _ = ImmutableInterlocked.Update(ref _unreachable, nodes => nodes.Count < MemberSet.MembersMax ? nodes.Add(node) : nodes);
        Wake();
    }

    public void Wake() => _signal.Raise();

    /// <summary>Stops the event loop and rejects further input.</summary>
    public void Close()
    {
        _isClosed = true;
        _ = _requests.Writer.TryComplete();
        _ = _messages.Writer.TryComplete();
        Wake();
    }

    /// <summary>Completes when new input may be available.</summary>
    public ValueTask WaitAsync() => _signal.WaitAsync();

    public bool TryTake([NotNullWhen(true)] out Message? message)
    {
        bool isThere = _messages.Reader.TryRead(out message);
        if (isThere)
        {
            _ = Interlocked.Add(ref _messageBytes, -BytesOf(message!));
        }

        return isThere;
    }

    public bool TryTake([NotNullWhen(true)] out HostRequest? request) => _requests.Reader.TryRead(out request);

    public int TakeTicks() => Interlocked.Exchange(ref _ticks, 0);

    /// <summary>Returns and clears the nodes that were reported as unreachable since the last call. Usually empty.</summary>
    public NodeId[] TakeUnreachable() => Interlocked.Exchange(ref _unreachable, []) is { IsEmpty: false } nodes ? [.. nodes.Order()] : [];

    private static long BytesOf(Message message) => message switch
    {
        AppendRequest append => LogEntry.OverheadBytes + append.Entries.Sum(entry => (long)entry.Bytes),
        SnapshotChunk chunk => LogEntry.OverheadBytes + chunk.Data.Length,
        _ => LogEntry.OverheadBytes,
    };
}
