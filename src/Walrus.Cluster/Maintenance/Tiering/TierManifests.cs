using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Writes manifests to the object store. A manifest is a backup of the topics, users, schemas and consumer offsets, from which a lost
/// cluster can be rebuilt. Thread-safe.
/// </summary>
internal sealed class TierManifests(TierDependencies context)
{
    public const string Operation = "manifest upload";

    private const int RetainedCount = 3;

    private readonly AsyncFifoLock _turn = new();
    private volatile Written? _written;

    /// <summary>
    /// A callback that returns a manifest or a failure. The manifest includes all changes made before the call. The property is null
    /// while the node starts.
    /// </summary>
    public Func<Task<(byte[] Manifest, WorkResult Result)>>? Describe { get; set; }

    /// <summary>
    /// True if a new manifest should be written, because the last one is old or outdated. Changes to consumer offsets do not count.
    /// </summary>
    public bool IsDue
    {
        get
        {
            if (_written is not var (saved, at))
            {
                return true;
            }

            (TimeSpan age, ClusterMetadata current) = (context.Time.GetElapsedTime(at), context.View.State);
            return age >= context.Options.RetryDelay
                && (age >= context.Options.SlowInterval
                    || ManifestPolicy.LacksChanges(saved, current)
                    || ManifestPolicy.LacksUploads(saved, current));
        }
    }

    /// <summary>
    /// Writes a manifest unless this node's last one has all changes that the node has applied. Returns true on success. Call it before
    /// an object is uploaded or deleted: a rebuild needs the topic and the schemas of every object, and the reason for every gap.
    /// </summary>
    public Task<bool> EnsureAsync(TierOwner owner, CancellationToken cancellationToken)
    {
        ClusterMetadata needed = context.View.State;
        return _turn.RunAsync(async () => IsSaved() || await PutAsync(owner, cancellationToken));

        bool IsSaved() => _written?.State is { } saved && (saved.Version >= needed.Version || !ManifestPolicy.LacksChanges(saved, needed));
    }

    public Task<bool> WriteAsync(TierOwner owner, CancellationToken cancellationToken) =>
        _turn.RunAsync(() => PutAsync(owner, cancellationToken));

    private static bool IsManifest(string key) => TierOwner.EpochOfManifest(key) is not null;

    private async Task<bool> PutAsync(TierOwner owner, CancellationToken cancellationToken) =>
        Describe is { } describe && await context.TryAsync(Operation, async () =>
        {
            ClusterMetadata state = context.View.State;
            (byte[] manifest, WorkResult result) = await describe().WaitAsync(cancellationToken);
            if (!result.IsSuccess)
            {
                return WorkResult.Failure($"cannot collect the cluster's metadata for the manifest in the object store: {result.Reason}");
            }

            await context.Store.PutAsync(owner.ManifestKey(state.Version.Value, context.Time.GetUtcNow()), manifest, cancellationToken);
            _written = new Written(state, context.Time.GetTimestamp());
            string[] keys = await context.Store.ListAsync(TierOwner.Manifests, cancellationToken)
                .Select(static item => item.Key).Where(IsManifest).Order(StringComparer.Ordinal).ToArrayAsync(cancellationToken);
            foreach (string key in keys.SkipLast(RetainedCount))
            {
                await context.Store.DeleteAsync(key, cancellationToken);
            }

            // Abort the incomplete manifest uploads that are older than all retained manifests.
            foreach (IncompleteUpload upload in await context.Store.ListUploadsAsync(TierOwner.Manifests, cancellationToken)
                .Where(upload => IsManifest(upload.Key) && keys.Length >= RetainedCount
                    && string.CompareOrdinal(upload.Key, keys[^RetainedCount]) < 0)
                .ToArrayAsync(cancellationToken))
            {
                await context.Store.AbortAsync(upload, cancellationToken);
            }

            return WorkResult.Success;
        });

    private sealed record Written(ClusterMetadata State, long At);
}
