using System.Runtime.CompilerServices;

namespace Walrus.Client;

/// <summary>Consumes through the shared cursor, one GET at a time. Prefetching would lose entries when the consumer stops.</summary>
internal static class CursorConsumer
{
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ConsumeAsync(
        IReadRequests client,
        string topic,
        PollDelay poll,
        bool follow,
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The broker never redelivers an entry returned by GET, so after cancellation, wait a short time for the response in flight.
        using CancellationTokenSource timeout = new(Timeout.InfiniteTimeSpan, time);
        using CancellationTokenRegistration stopping = cancellationToken.UnsafeRegister(
            _ => timeout.CancelAfter(client.IsConnected ? WalrusClientOptions.LastEntryWait : TimeSpan.Zero), state: null);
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

    private static async ValueTask<ReadOnlyMemory<byte>?> TakeAsync(
        IReadRequests client, string topic, CancellationToken timeout, CancellationToken cancellationToken)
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
