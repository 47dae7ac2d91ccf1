using System.Collections.Concurrent;

namespace Walrus.Storage.Files;

/// <summary>
/// A background thread that performs one write while the caller fills the next buffer. After a write fails, no further write starts, and
/// every later call throws that error. Supports one caller at a time.
/// </summary>
internal sealed class WriteBehind : IDisposable
{
    private readonly Action<long, AlignedBuffer, int> _write;
    private readonly BlockingCollection<Task> _wanted = [];
    private readonly Thread _thread;
    private Task _last = Task.CompletedTask;

    public WriteBehind(Action<long, AlignedBuffer, int> write)
    {
        _write = write;
        _thread = new Thread(Run) { IsBackground = true, Name = "walrus-output" };
        _thread.Start();
    }

    /// <summary>Waits for the previous write, then starts this one.</summary>
    public void Start(long position, AlignedBuffer buffer, int count)
    {
        Finish();
        _last = new Task(() => _write(position, buffer, count));
        _wanted.Add(_last);
    }

    /// <summary>Waits for the write in flight.</summary>
    public void Finish() => SyncWait.For(_last);

    /// <summary>Waits for the write in flight, ignores its result and stops the thread.</summary>
    public void Dispose()
    {
        if (_thread.IsAlive)
        {
            _wanted.CompleteAdding();
            _thread.Join();
            _wanted.Dispose();
        }
    }

    private void Run()
    {
        foreach (Task write in _wanted.GetConsumingEnumerable())
        {
            write.RunSynchronously(TaskScheduler.Default);
        }
    }
}
