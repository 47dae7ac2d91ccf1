using System.Text;

namespace Walrus.Cli.Tests.Commands;

/// <summary>A pipe whose reader has gone, as the kernel reports it.</summary>
internal sealed class ClosedPipe : MemoryStream
{
    private const int Epipe = 32;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        throw new IOException("Broken pipe", Epipe);
}

/// <summary>A full pipe, whose writes complete once the test lets them.</summary>
internal sealed class BlockedPipe : MemoryStream
{
    private readonly TaskCompletionSource _unblocked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Unblock() => _unblocked.TrySetResult();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(_unblocked.Task);
}

/// <summary>A file on a disk that has no room left.</summary>
internal sealed class FullDisk : MemoryStream
{
    private const int Enospc = 28;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        buffer.IsEmpty ? ValueTask.CompletedTask : throw new IOException("No space left on device", Enospc);
}

/// <summary>Lets a test wait until certain text has been written.</summary>
internal sealed class WatchedStream : MemoryStream
{
    private readonly Lock _lock = new();
    private readonly List<(string Text, TaskCompletionSource Seen)> _awaited = [];

    public Task Seen(string text)
    {
        lock (_lock)
        {
            var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _awaited.Add((text, seen));
            Check();
            return seen.Task;
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (_lock)
        {
            Write(buffer.Span);
            Check();
        }

        return ValueTask.CompletedTask;
    }

    private void Check()
    {
        var written = Encoding.UTF8.GetString(ToArray());
        foreach (var (text, seen) in _awaited)
        {
            if (written.Contains(text, StringComparison.Ordinal))
            {
                seen.TrySetResult();
            }
        }
    }
}
