using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>In place of damaged copies.</content>
internal sealed partial class GapFiller
{
    /// <summary>
    /// Makes a new copy beside the damaged one, and puts it into its place when it is whole. While no other node serves it, the damaged one stays as it is, and
    /// what can be read of it is served: it may be all there is. True when there is nothing to replace any more.
    /// </summary>
    private async Task<bool> HealAsync(SegmentId segment, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        string reason = "no other replica answers";
        try
        {
            foreach (NodeId source in Sources(segment))
            {
                if (await copies.BeginReplacementAsync(segment, cancellationToken) is not { } replacement)
                {
                    return true;
                }

                (CopyProgress fate, _) = await fill.RunAsync(
                    segment, source, (replacement.End, replacement.SealedEnd), copies.FillReplacementAsync, Limits.PeerWaitMax, cancellationToken);
                if (fate == CopyProgress.Whole && await copies.ReplaceAsync(segment, cancellationToken))
                {
                    _log.Healed(segment, source, time.GetElapsedTime(start));
                    return true;
                }

                reason = fate is CopyProgress.NotNow or CopyProgress.Whole ? "the new copy does not accept entries now" : $"node {source} does not serve it";
            }
        }
        catch (StorageException failure)
        {
            reason = failure.Message;
        }

        if (copies.ServeDamaged(segment))
        {
            _log.NotHealed(segment, reason);
        }

        return false;
    }
}
