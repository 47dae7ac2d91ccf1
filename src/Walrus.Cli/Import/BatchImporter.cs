using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;

namespace Walrus.Cli.Import;

/// <summary>
/// Imports a batch of lines without duplicates. The stored lines are always a prefix of the batch, so after a failure it reads the topic
/// and resends only the missing lines. This requires a single writer and one partition. With several partitions,
/// <paramref name="baseOffset"/> is null, and a request with an unknown outcome ends the import.
/// </summary>
internal sealed class BatchImporter(
    CommandSession session, RecordSender sender, string topic, Offset? baseOffset, TimeSpan retryFor, Action<string> note)
{
    /// <summary>
    /// How long the topic's end offset must stay unchanged before an interrupted import resends lines. The wait lets the broker finish
    /// requests that were sent before the interruption.
    /// </summary>
    public static readonly TimeSpan ImportSettle = TimeSpan.FromMilliseconds(250);

    /// <summary>The number of leading lines of the batch that are in the topic.</summary>
    public int Present { get; private set; }

    /// <summary>The number of lines that were not resent, because they were already stored in the topic.</summary>
    public long Found { get; private set; }

    /// <summary>
    /// True if every line of the batch was already in the topic, so the next batch must also be checked against the topic before it is
    /// sent.
    /// </summary>
    public bool WasAllFound { get; private set; }

    /// <summary>Stores all lines of the batch. After a failure, <see cref="Present"/> counts the confirmed lines.</summary>
    /// <param name="batch">The lines.</param>
    /// <param name="acknowledged">The number of lines acknowledged in an earlier run.</param>
    /// <param name="compare">Whether to compare with the topic before sending.</param>
    /// <param name="cancellationToken">Stops the import. Lines in flight may still be stored.</param>
    public async Task ImportAsync(LineBatch batch, int acknowledged, bool compare, CancellationToken cancellationToken)
    {
        Present = 0;
        var progressAt = session.Time.GetTimestamp();
        var pauses = new RetryPause(retryFor);
        var isTryingAgain = false;
        var mayHaveLanded = false;
        while (true)
        {
            var before = Present;
            try
            {
                await session.Client.ConnectAsync(cancellationToken);
                if (compare)
                {
                    await CompareAsync(batch, acknowledged, cancellationToken);
                    compare = false;
                    mayHaveLanded = false;
                }

                WasAllFound = Present == batch.Count;
                if (!WasAllFound)
                {
                    await SendMissingAsync(batch, cancellationToken);
                }

                return;
            }
            catch (WalrusException exception)
                when (exception.IsTransient || exception is OutcomeUnknownException or RequestTimeoutException)
            {
                if (Present > before)
                {
                    progressAt = session.Time.GetTimestamp();
                    pauses.Reset();
                    isTryingAgain = false;
                }

                RequireComparable(exception);
                mayHaveLanded |= !exception.IsTransient;
                if (sender.MayStillBeStored || pauses.Next(session.Time.GetElapsedTime(progressAt)) is not { } pause)
                {
                    throw GivenUp(exception, mayHaveLanded);
                }

                compare = baseOffset is not null;
                if (!isTryingAgain)
                {
                    isTryingAgain = true;
                    note($"request failed ({FailureText.Cause(exception)}): retrying for up to {Quantity.Duration(retryFor)}");
                }

                await session.ReconnectAsync();
                await Task.Delay(pause, session.Time, cancellationToken);
            }
        }
    }

    private async Task SendMissingAsync(LineBatch batch, CancellationToken cancellationToken)
    {
        var before = sender.Acknowledged;
        try
        {
            await sender.SendLinesAsync(batch, Present, hasOnePartition: baseOffset is not null, cancellationToken);
        }
        finally
        {
            Present += (int)(sender.Acknowledged - before);
        }
    }

    /// <summary>
    /// Reads the topic to determine which lines of the batch are stored. Rereads until the topic stops growing, because the broker may
    /// still be executing requests from the broken connection.
    /// </summary>
    private async Task CompareAsync(LineBatch batch, int acknowledged, CancellationToken cancellationToken)
    {
        var hasWaited = false;
        while (true)
        {
            var seen = Present;
            var reconciliation = new Reconciliation(batch, Present, acknowledged);
            var from = baseOffset!.Value + batch.FirstLine + Present;
            if (Present < batch.Count)
            {
                await foreach (var entry in session.Client.ReadAsync(topic, ReadFrom.Offset(from.Value), options: null, cancellationToken))
                {
                    reconciliation.Observe(entry.Payload.Span);
                    if (reconciliation.IsDecided)
                    {
                        break;
                    }
                }
            }

            Found += reconciliation.Present - Present;
            Present = reconciliation.Present;
            switch (reconciliation.Outcome)
            {
                case ReconcileOutcome.AllPresent:
                    return;
                case ReconcileOutcome.OtherEntry:
                    throw new CliException(
                        ExitCode.Refused,
                        $"topic '{topic}' holds another record where line {batch.FirstLine + Present + 1} belongs (offset "
                            + $"{from + (Present - seen)}): another producer writes to the topic, so the import cannot determine which "
                            + $"lines are missing");
                case ReconcileOutcome.AcknowledgedMissing:
                    throw new CliException(
                        ExitCode.Refused,
                        $"topic '{topic}' ends before line {batch.FirstLine + Present + 1}, which was acknowledged: "
                            + $"check that this is the same broker with the same data, or remove the state file to import from the start");
            }

            if (hasWaited && Present == seen)
            {
                return;
            }

            hasWaited = true;
            await Task.Delay(ImportSettle, session.Time, cancellationToken);
        }
    }

    private void RequireComparable(WalrusException exception)
    {
        if (baseOffset is null && !exception.IsTransient)
        {
            throw new CliException(
                ExitCode.NoConnection,
                $"the response was lost ({FailureText.Cause(exception)}), and with several partitions the import cannot determine which "
                    + $"lines were stored: compare topic '{topic}' with the source",
                exception);
        }
    }

    private CliException GivenUp(WalrusException exception, bool mayHaveLanded)
    {
        if (sender.MayStillBeStored)
        {
            return new CliException(
                ExitCode.NoConnection, $"request failed ({FailureText.Cause(exception)}), and retries failed", exception);
        }

        var (code, message) = FailureText.Describe(exception, session.Settings.Address)!.Value;
        return new CliException(mayHaveLanded ? ExitCode.NoConnection : code, message, exception);
    }
}
