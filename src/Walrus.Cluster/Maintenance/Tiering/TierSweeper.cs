using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Deletes obsolete objects and abandoned uploads from the object store (a "sweep"). Objects with unrecognized keys are kept.
/// </summary>
internal sealed class TierSweeper(TierDependencies context, TierOwnership ownership, TierManifests manifests)
{
    private readonly ConcurrentDictionary<string, long> _requests = new(StringComparer.Ordinal);
    private ClusterMetadata? _swept;
    private long _sweptAllAt;

    /// <summary>Adds a key prefix to the next sweep. Thread-safe.</summary>
    public void Request(string prefix) => _requests.AddOrUpdate(prefix, 1, static (_, count) => count + 1);

    /// <summary>
    /// Deletes the obsolete objects under the requested key prefixes, and returns false on failure. The metadata leader adds the prefixes
    /// affected by metadata changes since its last call. It scans the whole store on its first call, daily, and after a node restarts,
    /// because that node may have abandoned an upload. Not thread-safe.
    /// </summary>
    public async Task<bool> SweepAsync(bool isLeader, CancellationToken cancellationToken)
    {
        ClusterMetadata state = context.View.State;
        bool isAll =
            !ReferenceEquals(_swept?.Nodes, state.Nodes) || context.Time.GetElapsedTime(_sweptAllAt) >= context.Options.SweepInterval;
        foreach (string prefix in !isLeader ? [] : isAll ? [SegmentKey.Root] : TierPolicy.PrefixesToSweep(_swept!, state))
        {
            Request(prefix);
        }

        (_swept, _sweptAllAt) = (isLeader ? state : null, isAll ? context.Time.GetTimestamp() : _sweptAllAt);
        foreach (KeyValuePair<string, long> request in _requests.ToArray().OrderBy(static request => request.Key, StringComparer.Ordinal))
        {
            if (!await SweepAsync(request.Key, cancellationToken))
            {
                return false;
            }

            // TryRemove also compares the request count, so a prefix that was requested again meanwhile stays queued.
            _ = _requests.TryRemove(request);
        }

        return true;
    }

    private Task<bool> SweepAsync(string prefix, CancellationToken cancellationToken) => context.TryAsync("sweep", async () =>
    {
        Func<string, bool> isObsolete = TestOf(context.View.State);
        IncompleteUpload[] uploads = await context.Store.ListUploadsAsync(prefix, cancellationToken)
            .Where(upload => isObsolete(upload.Key)).ToArrayAsync(cancellationToken);
        string[] keys = await context.Store.ListAsync(prefix, cancellationToken)
            .Select(static item => item.Key).Where(isObsolete).ToArrayAsync(cancellationToken);
        if (keys.Length + uploads.Length == 0)
        {
            return WorkResult.Success;
        }

        // Catch up with the metadata only now, after listing the objects and checking that no "restore --adopt" is in progress. Older
        // metadata could lack a listed topic, whose objects would then appear obsolete.
        if (await ownership.CheckAsync(mayClaim: false, cancellationToken) is not { } owner || !await context.CatchUp(cancellationToken))
        {
            return WorkResult.Failure("obsolete objects cannot be deleted while the object store or the metadata leader is unavailable");
        }

        isObsolete = TestOf(context.View.State);
        if (!await manifests.EnsureAsync(owner, cancellationToken))
        {
            return WorkResult.Failure("obsolete objects cannot be deleted until a new manifest is written");
        }

        foreach (IncompleteUpload upload in uploads.Where(upload => isObsolete(upload.Key)))
        {
            await context.Store.AbortAsync(upload, cancellationToken);
            context.Log.Swept();
        }

        foreach (string key in keys.Where(isObsolete))
        {
            await context.Store.DeleteAsync(key, cancellationToken);
            context.Log.Swept();
        }

        return WorkResult.Success;
    });

    private static Func<string, bool> TestOf(ClusterMetadata state)
    {
        ILookup<Guid, TopicMetadata> topics = state.Topics.Values.ToLookup(static topic => topic.Uuid.Value);
        return text => SegmentKey.TryParse(text) is { } key && TierPolicy.IsObsolete(key, topics[key.Topic].FirstOrDefault());
    }
}
