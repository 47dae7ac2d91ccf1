using System.Buffers.Binary;
using System.Threading.Tasks.Sources;
using Microsoft.Win32.SafeHandles;
using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Benchmarks.Floors;

/// <summary>
/// The least that a group commit for asynchronous callers can be: each encodes its entry into one shared buffer and waits; one thread
/// writes the buffer, flushes it and resumes them. No topics, offsets, readers or packs.
/// </summary>
internal sealed class SharedCommit(SafeFileHandle file, string path, byte[] entry, int callers)
{
    private const int HeaderBytes = 16;
    private const int LooksMax = 100;

    private readonly Lock _gate = new();
    private readonly AwakeningQueue _done = new();
    private readonly int _recordBytes = HeaderBytes + entry.Length;
    private byte[] _staged = new byte[callers * (HeaderBytes + entry.Length)];
    private byte[] _writing = new byte[callers * (HeaderBytes + entry.Length)];
    private List<Caller> _waiting = [];
    private List<Caller> _answered = [];
    private volatile bool _isOver;

    /// <summary>Entries that all callers together had flushed until <paramref name="time"/> was over.</summary>
    public long Run(TimeSpan time)
    {
        Thread committer = new(() =>
        {
            for (long group = 0; !_isOver; group++)
            {
                Commit(group);
            }
        });
        committer.Start();
        using CancellationTokenSource over = new(time);
        Task<long>[] writers = [.. Enumerable.Range(0, callers).Select(_ => Task.Run(() => WriteAsync(over.Token)))];
        long written = Task.WhenAll(writers).GetAwaiter().GetResult().Sum();
        _isOver = true;
        committer.Join();
        return written;
    }

    private async Task<long> WriteAsync(CancellationToken over)
    {
        Caller caller = new();
        long count = 0;
        while (!over.IsCancellationRequested)
        {
            await Stage(caller);
            count++;
        }

        return count;
    }

    private ValueTask Stage(Caller caller)
    {
        ValueTask done = caller.Wait();
        uint checksum = Crc32C.Compute(entry);
        lock (_gate)
        {
            Span<byte> place = _staged.AsSpan(_waiting.Count * _recordBytes, _recordBytes);
            BinaryPrimitives.WriteInt64LittleEndian(place, entry.Length);
            BinaryPrimitives.WriteInt64LittleEndian(place[sizeof(long)..], checksum);
            entry.CopyTo(place[HeaderBytes..]);
            _waiting.Add(caller);
        }

        return done;
    }

    private void Commit(long group)
    {
        // Half of them, if they come: the other half does while these are flushed.
        for (int look = 0; look < LooksMax && Volatile.Read(ref _waiting).Count < callers / 2; look++)
        {
            _ = Thread.Yield();
        }

        lock (_gate)
        {
            (_staged, _writing) = (_writing, _staged);
            (_waiting, _answered) = (_answered, _waiting);
        }

        if (_answered.Count > 0)
        {
            RandomAccess.Write(
                file,
                _writing.AsSpan(0, _answered.Count * _recordBytes),
                group % (LogOptions.JournalFileBytesDefault / _writing.Length) * _writing.Length);
            FileFlush.Data(file, path);
            _answered.ForEach(_done.Add);
            _answered.Clear();
        }
    }

    private sealed class Caller : IAwakened, IValueTaskSource
    {
        private ManualResetValueTaskSourceCore<bool> _done;

        public ValueTask Wait()
        {
            _done.Reset();
            return new ValueTask(this, _done.Version);
        }

        public void Resume() => _done.SetResult(true);

        public void GetResult(short token) => _done.GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => _done.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _done.OnCompleted(continuation, state, token, flags);
    }
}
