using System.Buffers;

namespace Walrus.Cluster.Replication;

/// <summary>Buffers appends in order while a segment's local log is being created. Not thread-safe.</summary>
internal sealed class OpeningQueue
{
    /// <summary>Maximum appends that a leader queues while it creates the local log of a new segment.</summary>
    public const int ReplicationOpeningAppendsMax = 1_024;

    /// <summary>Maximum bytes of appends that a leader queues while it creates the local log of a new segment.</summary>
    public const int ReplicationOpeningBytesMax = 8 * 1024 * 1024;

    private readonly Queue<(byte[] Value, TaskCompletionSource<AppendOutcome> Done)> _queue = new();
    private long _bytes;

    /// <summary>Buffers a copy of the value, or returns Busy if the queue is full.</summary>
    public ValueTask<AppendOutcome> Add(in ReadOnlySequence<byte> value)
    {
        if (_queue.Count >= ReplicationOpeningAppendsMax || _bytes + value.Length > ReplicationOpeningBytesMax)
        {
            return new ValueTask<AppendOutcome>(new AppendOutcome(AppendStatus.Busy));
        }

        _bytes += value.Length;
        TaskCompletionSource<AppendOutcome> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _queue.Enqueue((value.ToArray(), done));
        return new ValueTask<AppendOutcome>(done.Task);
    }

    /// <summary>Appends all buffered values in order.</summary>
    public void Release(Func<ReadOnlySequence<byte>, ValueTask<AppendOutcome>> append)
    {
        while (_queue.TryDequeue(out (byte[] Value, TaskCompletionSource<AppendOutcome> Done) next))
        {
            _ = ForwardAsync(append(new ReadOnlySequence<byte>(next.Value)), next.Done);
        }

        _bytes = 0;
    }

    /// <summary>Fails all buffered appends.</summary>
    public void Reject(AppendOutcome outcome) => Release(_ => new ValueTask<AppendOutcome>(outcome));

    private static async Task ForwardAsync(ValueTask<AppendOutcome> append, TaskCompletionSource<AppendOutcome> done)
    {
        try
        {
            done.SetResult(await append);
        }
        catch (Exception fault)
        {
            done.SetException(fault);
        }
    }
}
