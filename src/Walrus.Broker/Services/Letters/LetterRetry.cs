using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Marks the dead letters of one request for a retry. Their coordinator accepts only the first mark of each, even from concurrent
/// requests. <see cref="LetterRepublisher"/> then appends the job to its topic. Not thread-safe.
/// </summary>
internal sealed class LetterRetry(
    LetterScan scan, RetryDeadLettersRequest request, ClosedLetterStore store, RecordMover mover, CommittedEnds ends)
{
    private const int ClaimsAtOnce = 1_000;

    private readonly LetterRecords _records = new(scan.Queue, mover, ends);

    public long Republished { get; private set; }

    public long Missing { get; private set; }

    private long Remaining => (request.Limit ?? long.MaxValue) - Republished;

    public async Task<BrokerError?> RetryAsync(LetterPage page)
    {
        List<FailedDelivery> claims = [];
        foreach (OpenLetter letter in page.Selected.TakeWhile(_ => Remaining > 0))
        {
            Result<FailedDelivery?> claim = await PrepareAsync(letter);
            if (claim.Error is not null)
            {
                return await ClaimAsync(page, claims) ?? claim.Error;
            }

            if (claim.Value is not { } prepared)
            {
                Missing++;
                continue;
            }

            claims.Add(prepared);
            if (claims.Count == Math.Min(ClaimsAtOnce, Remaining) && await ClaimAsync(page, claims) is { } error)
            {
                return error;
            }
        }

        BrokerError? failure = await ClaimAsync(page, claims);
        if (Remaining == 0)
        {
            scan.Stop();
        }

        return failure;
    }

    /// <summary>The value is null if the letter has no job.</summary>
    private async ValueTask<Result<FailedDelivery?>> PrepareAsync(OpenLetter letter)
    {
        Result<Entry?> found = await _records.FindAsync(letter, isEdited: request.Value is not null);
        if (found.Error is not null || request.Value is not { } value)
        {
            return found.Map<FailedDelivery?>(record => record is null ? null : RetryClaims.Of(letter.Offset));
        }

        LetterQueue queue = scan.Queue;
        int partition = _records.PartitionOf(letter.Parsed);
        Entry edited = (found.Value ?? new Entry(default, default, value)) with { Value = value, IsTombstone = false };
        edited = DeadLetterFormat.Revive(edited, queue.Group);
        if (mover.CheckEdited(queue.Source, partition, edited) is { } invalid)
        {
            return invalid;
        }

        Entry hidden = HiddenRecords.Hide(edited, queue.ClosingGroup.Value);
        Result<AppendedBatch> stored = await mover.AppendAsync(queue.Source, partition, [hidden], stamp: null);
        return stored.Map<FailedDelivery?>(batch => RetryClaims.Of(letter.Offset, partition, batch.First));
    }

    /// <summary>Waits until the letters have returned, and empties the list.</summary>
    private async Task<BrokerError?> ClaimAsync(LetterPage page, List<FailedDelivery> claims)
    {
        HashSet<Offset> closing = [.. claims.Select(static claim => claim.Offset)];
        List<OffsetRange> ranges = page.Closed.Close(page.Scanned, page.Open.Select(static letter => letter.Offset), closing);
        Result<int> retried = await store.RetryAsync(scan.Queue, page.Partition, ranges, [.. claims]);
        claims.Clear();
        Republished += retried.Error is null ? retried.Value : 0;
        return retried.Error;
    }
}
