using System.Runtime.CompilerServices;

namespace Walrus.Client;

/// <summary>Takes entries through the shared cursor, one GET at a time: an entry asked for ahead and not handed out would be lost to all consumers.</summary>
internal static class CursorConsumer
{
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ConsumeAsync(
        IReadRequests client, string topic, PollDelay poll, bool follow, TimeProvider time, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The entry of a GET that was sent is not handed out again, so a consumer that stops still takes it, unless the broker is slow to answer.
        using CancellationTokenSource timeout = new(Timeout.InfiniteTimeSpan, time);
        using CancellationTokenRegistration stopping = cancellationToken.UnsafeRegister(
            _ => timeout.CancelAfter(client.IsConnected ? Limits.ClientLastEntryWait : TimeSpan.Zero), state: null);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (await TakeAsync(client, topic, timeout.Token, cancellationToken).ConfigureAwait(false) is { } entry)
            {
                poll.Reset();
                yield return entry;
            }
            else if (follow)
            {
                await poll.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            else
            {
                yield break;
            }
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>?> TakeAsync(IReadRequests client, string topic, CancellationToken timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetAsync(topic, timeout).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }
}
