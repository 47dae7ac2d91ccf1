using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Testing;

/// <summary>
/// Copies bytes between the two ends of an in-memory connection, until it is reset. Like a socket, it is the only user of the pipes' inner
/// ends.
/// </summary>
#pragma warning disable CA1001 // The source has no timer or other resource, and both ends may reset at any time.
internal sealed class MemoryWire
#pragma warning restore CA1001
{
    private readonly CancellationTokenSource _cut = new();
    private Task _copying = Task.CompletedTask;

    /// <summary>Cancelled when the connection is reset, or when both directions have ended.</summary>
    public CancellationToken Closed => _cut.Token;

    /// <summary>Starts copying. The outer end of each pipe belongs to an application.</summary>
    public void Connect(Pipe fromFirst, Pipe toSecond, Pipe fromSecond, Pipe toFirst)
    {
        _copying = Task.WhenAll(CopyAsync(fromFirst.Reader, toSecond.Writer), CopyAsync(fromSecond.Reader, toFirst.Writer));
        _ = _copying.ContinueWith(_ => _cut.CancelAsync(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    /// <summary>Resets the connection for both ends. Thread-safe.</summary>
    public void Cut() => _ = _cut.CancelAsync();

    /// <summary>Like <see cref="Cut"/>. No write arrives after the task has completed.</summary>
    public Task CutAsync()
    {
        Cut();
        return _copying;
    }

    private async Task CopyAsync(PipeReader from, PipeWriter to)
    {
        Exception? problem = null;
        try
        {
            while (true)
            {
                ReadResult read = await from.ReadAsync(_cut.Token);
                foreach (ReadOnlyMemory<byte> piece in read.Buffer)
                {
                    to.Write(piece.Span);
                }

                from.AdvanceTo(read.Buffer.End);
                FlushResult flushed = await to.FlushAsync(_cut.Token);
                if (read.IsCompleted || flushed.IsCompleted)
                {
                    break;
                }
            }
        }
        catch (Exception reset)
        {
            problem = new ConnectionResetException("The connection was reset.", reset);
        }

        await from.CompleteAsync(problem);
        await to.CompleteAsync(problem);
    }
}
