using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>
/// Prints a native group's records in batches. A batch is acknowledged after it is flushed, and released if that fails. A pipe gets one
/// record at a time, because a reader such as <c>head</c> takes all that is there, and drops what it does not need.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="topic">The topic.</param>
/// <param name="group">The group.</param>
/// <param name="options">How to receive.</param>
/// <param name="print">Writes a record to the session's output, without flushing it.</param>
internal sealed class GroupPrinter(
    CommandSession session, string topic, string group, GroupOptions options, Func<Delivery, CancellationToken, ValueTask> print)
{
    /// <summary>Each batch costs one durable write. A failure can repeat a whole batch.</summary>
    private const int BatchRecordsMax = 250;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns how many records were printed. That is below <paramref name="wanted"/> if the group has no more.</summary>
    public async Task<long> RunAsync(long wanted, CancellationToken cancellationToken)
    {
        // After an interrupt, the batch in flight gets a moment to be settled, so that the next run does not repeat it.
        using var settling = new CancellationTokenSource(Timeout.InfiniteTimeSpan, session.Time);
        await using var interrupt = cancellationToken.Register(() => settling.CancelAfter(WalrusClientOptions.LastEntryWait));
        var (consumer, request) = session.Client.CreateConsumer(RequestKind.Receive, group, options);
        var printed = 0L;
        while (printed < wanted)
        {
            cancellationToken.ThrowIfCancellationRequested();
            request = request with { EntriesMax = (int)Math.Min(wanted - printed, BatchRecordsMax) };
            var polling = options.Follow ? cancellationToken : settling.Token;
            var batch = await consumer.PollAsync(session.Client, topic, request, polling, cancellationToken);
            if (batch is null && !options.Follow)
            {
                break;
            }

            if (batch is [_, ..])
            {
                await PrintAsync(batch, settling.Token);
                await AcknowledgeAsync(batch, settling.Token);
                printed += batch.Count;
            }
        }

        return printed;
    }

    private static string[] ReceiptsOf(List<Delivery> batch) => [.. batch.Select(static delivery => delivery.Entry.Receipt)];

    private static string Describe(List<Delivery> records)
    {
        var others = records.Count > 1 ? $" (and {records.Count - 1} more)" : "";
        return $"the record at offset {records[0].Offset} of partition {records[0].Partition}{others}";
    }

    private async Task PrintAsync(List<Delivery> batch, CancellationToken cancellationToken)
    {
        var read = 0;
        try
        {
            await ExtendLocksUntilAsync(WriteAsync(), batch, cancellationToken);
        }
        catch
        {
            // If a request fails too, its records return after their visibility timeout.
            using var timeout = new CancellationTokenSource(WalrusClientOptions.LastEntryWait, session.Time);
            List<Task> requests = [session.Client.ReleaseUnusedAsync(topic, group, ReceiptsOf(batch[read..]), timeout.Token)];
            if (read > 0)
            {
                requests.Add(session.Client.AckAsync(topic, group, ReceiptsOf(batch[..read]), timeout.Token));
            }

            await Task.WhenAll(requests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task WriteAsync()
        {
            foreach (var delivery in batch)
            {
                await print(delivery, cancellationToken);
                if (session.Output.IsPipe)
                {
                    await session.Output.FlushAsync(CancellationToken.None);
                    await OutputPipe.WaitUntilReadAsync(session.Time, cancellationToken);
                    read++;
                }
            }

            await session.Output.FlushAsync(CancellationToken.None);
        }
    }

    /// <summary>Extends the locks while a slow reader blocks the output, so that no other consumer gets the records too.</summary>
    private async Task ExtendLocksUntilAsync(Task writing, List<Delivery> batch, CancellationToken cancellationToken)
    {
        while (true)
        {
            await writing.WaitAsync(options.Visibility / 3, session.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (writing.IsCompleted)
            {
                break;
            }

            Task extension = session.Client.ExtendAsync(topic, group, ReceiptsOf(batch), options.Visibility, cancellationToken);
            await extension.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await writing;
    }

    /// <summary>Retries transient failures at least as long as a RECEIVE does, and then fails the command.</summary>
    private async Task AcknowledgeAsync(List<Delivery> batch, CancellationToken cancellationToken)
    {
        var began = session.Time.GetTimestamp();
        var problem = "was redelivered before it was acknowledged: choose a longer --visibility";
        while (true)
        {
            try
            {
                var settled = await session.Client.AckAsync(topic, group, ReceiptsOf(batch), cancellationToken);
                if (batch.FindAll(delivery => settled.Late.Contains(delivery.Entry.Receipt, StringComparer.Ordinal)) is [_, ..] late)
                {
                    session.Note($"{Describe(late)} {problem}");
                }

                return;
            }
            catch (WalrusException failure) when (failure.IsTransient || failure is OutcomeUnknownException) // ACK is idempotent.
            {
                problem = $"may be redelivered, because its acknowledgement failed: {failure.Message}";
                var elapsed = session.Time.GetElapsedTime(began);
                if (elapsed >= options.RetryFor && elapsed >= options.Visibility)
                {
                    throw new CliException(ExitCode.NoConnection, $"{Describe(batch)} {problem}", failure);
                }

                await Task.Delay(RetryPause, session.Time, cancellationToken);
            }
        }
    }
}
