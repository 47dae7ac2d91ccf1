using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Counts a queue's open dead letters by reason, and lists the first of them.</summary>
    /// <exception cref="WalrusException">The request failed, or the queue does not exist.</exception>
    public async Task<DeadLetterListDocument> ListDeadLettersAsync(
        ListDeadLettersRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        DeadLetterListDocument total = await ListAsync(request).ConfigureAwait(false);
        while (total.Until is not null)
        {
            ListDeadLettersRequest rest = request with { Limit = request.Limit - total.Letters.Count, Until = total.Until };
            DeadLetterListDocument step = await ListAsync(rest).ConfigureAwait(false);
            total = step with
            {
                Total = total.Total + step.Total,
                Reasons = Merge(total.Reasons, step.Reasons),
                Letters = [.. total.Letters, .. step.Letters],
            };
        }

        return total;

        async Task<DeadLetterListDocument> ListAsync(ListDeadLettersRequest part) => ParseDocument(
            await AdminAsync(part, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.DeadLetterListDocument);
    }

    /// <summary>
    /// Returns a queue's open dead letters to that queue, which alone gets them. Each returns once, even if calls fail or overlap.
    /// </summary>
    /// <exception cref="WalrusException">The request failed, or the queue does not exist.</exception>
    public Task<DeadLetterRetryDocument> RetryDeadLettersAsync(string topic, string group, CancellationToken cancellationToken = default) =>
        RetryDeadLettersAsync(new RetryDeadLettersRequest(topic, group), cancellationToken);

    /// <summary>Like the other overload, for the letters that a filter selects, or for one letter with an edited value.</summary>
    /// <exception cref="WalrusException">The request failed, or the queue does not exist.</exception>
    public async Task<DeadLetterRetryDocument> RetryDeadLettersAsync(
        RetryDeadLettersRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        DeadLetterRetryDocument total = new(0, 0, request.Until);
        do
        {
            RetryDeadLettersRequest rest = request with { Until = total.Until, Limit = request.Limit - total.Republished };
            DeadLetterRetryDocument step = ParseDocument(
                await AdminAsync(rest, cancellationToken).ConfigureAwait(false), ProtocolJson.Default.DeadLetterRetryDocument);
            total = step with { Republished = total.Republished + step.Republished, Missing = total.Missing + step.Missing };
        }
        while (total.Until is not null);
        return total;
    }

    /// <summary>Closes open dead letters without a retry, and returns their number. Their records stay in the dead-letter topic.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public async Task<long> DiscardDeadLettersAsync(DiscardDeadLettersRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        DeadLetterDiscardDocument total = new(0, request.Until);
        do
        {
            DeadLetterDiscardDocument step = ParseDocument(
                await AdminAsync(request with { Until = total.Until }, cancellationToken).ConfigureAwait(false),
                ProtocolJson.Default.DeadLetterDiscardDocument);
            total = step with { Discarded = total.Discarded + step.Discarded };
        }
        while (total.Until is not null);
        return total.Discarded;
    }

    private static DeadLetterReason[] Merge(IEnumerable<DeadLetterReason> earlier, IEnumerable<DeadLetterReason> later) =>
    [
        .. from same in earlier.Concat(later).GroupBy(static reason => reason.Pattern, StringComparer.Ordinal)
           let count = same.Sum(static one => one.Count)
           orderby same.Key is null, count descending
           select new DeadLetterReason(same.Key, count, same.Min(static one => one.FirstTime), same.Max(static one => one.LastTime)),
    ];
}
