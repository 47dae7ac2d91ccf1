using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// The backups in a directory or bucket. <c>backups/</c> holds one manifest per backup, and <c>topics/</c> holds shared segment files.
/// </summary>
internal sealed partial class BackupStore(IObjectStore objects)
{
    private const string Manifests = "backups/";
    private const string Topics = "topics/";
    private const string Suffix = ".json";
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss.fff'Z'";
    private const int RequestsAtOnce = 8;

    /// <summary>The segment files whose header and trailer need no further check.</summary>
    private readonly ConcurrentDictionary<ObjectInfo, (int Partition, BackupRun Run)?> _identified = [];

    public IObjectStore Objects => objects;

    public string Location => objects.Location;

    /// <summary>True if a backup has created its subdirectories in the target directory, even if no backup has completed.</summary>
    private bool IsPrepared => Directory.Exists(Path.Combine(Location, Manifests)) && Directory.Exists(Path.Combine(Location, Topics));

    /// <summary>Matches the keys of segment files. A backup deletes no other object below <c>topics/</c>.</summary>
    [GeneratedRegex(@"^topics/[0-9a-f-]{36}/[0-9]+-[0-9]+\.[0-9]+-[0-9]+-[0-9]+\.segment\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex SegmentKeyPattern { get; }

    /// <summary>Opens a store to read it.</summary>
    /// <exception cref="BackupException">There are no backups in it.</exception>
    public static async Task<BackupStore> ReadAsync(IObjectStore objects, CancellationToken cancellationToken)
    {
        var store = new BackupStore(objects);
        return (objects is FolderObjectStore
            ? store.IsPrepared : await objects.ListAsync(Manifests, cancellationToken).AnyAsync(cancellationToken))
            ? store
            : throw new BackupException($"{store.Location} holds no backups: create one with `backup {store.Location}`") { IsUsage = true };
    }

    /// <summary>Reads a manifest. Returns null and reports it to <paramref name="damaged"/> if it cannot be used.</summary>
    public static async Task<BackupManifest?> LoadAsync(
        IObjectStore objects, ObjectInfo file, Action<string> damaged, CancellationToken cancellationToken)
    {
        var problem = file.Length > ManifestFile.BytesMax ? "is too large for a manifest" : "was deleted before it could be read";
        if (file.Length <= ManifestFile.BytesMax && await objects.ReadAsync(file.Key, (int)file.Length, cancellationToken) is { } bytes
            && ManifestFile.TryDecode(bytes, out problem) is { } manifest)
        {
            return manifest;
        }

        damaged($"{objects.NameOf(file.Key)} {problem}");
        return null;
    }

    /// <summary>Returns the key of the file that holds one offset range of a partition.</summary>
    public static string KeyOf(BackupTopic topic, BackupPartition partition, BackupRun run) =>
        KeyOf(run.Of(topic.Saved.Uuid, partition.Partition), new Offset(run.End));

    public static string KeyOf(PortableSegment segment, Offset end) => $"{Topics}{segment.Topic}/{segment.FileName(end)}";

    /// <summary>Locks the store for writing, and creates its directory if needed.</summary>
    /// <exception cref="BackupException">Another backup holds the lock, or the location contains unrelated files.</exception>
    public async Task<BackupLock> LockAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var isFolder = objects is FolderObjectStore;
        if (isFolder
            ? File.Exists(Location) || (Directory.Exists(Location) && !IsPrepared && Directory.EnumerateFileSystemEntries(Location)
                .Any(static entry => Path.GetFileName(entry) is not (BackupLock.Key or "backups" or "lost+found")))
            : await IsForeignPrefixAsync(cancellationToken))
        {
            throw new BackupException($"{Location} contains other files: choose a new or empty {(isFolder ? "directory" : "prefix")}")
            {
                IsUsage = true,
            };
        }

        return isFolder
            ? BackupLock.OfFolder(Location, [Manifests, Topics]) : await BackupLock.OfBucketAsync(objects, time, cancellationToken);
    }

    /// <summary>Returns the readable backups, oldest first, and reports the others to <paramref name="damaged"/>.</summary>
    public async Task<IReadOnlyList<BackupManifest>> LoadAsync(Action<string> damaged, CancellationToken cancellationToken) =>
        await objects.ListAsync(Manifests, cancellationToken)
            .Where(static file => file.Key.EndsWith(Suffix, StringComparison.Ordinal))
            .OrderBy(static file => file.Key, StringComparer.Ordinal)
            .Select(async (file, token) => await LoadAsync(objects, file, damaged, token))
            .OfType<BackupManifest>()
            .ToListAsync(cancellationToken);

    /// <summary>
    /// Commits a backup by writing its manifest. Checks before and afterwards that the backup's files exist: in a bucket, the lock is only
    /// a lease, so another backup can delete them while the manifest is in flight.
    /// </summary>
    public async Task SaveAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var missing = await FindMissingFileAsync(manifest, cancellationToken);
        if (missing is null)
        {
            await objects.PutAsync(KeyOf(manifest), ManifestFile.Encode(manifest), cancellationToken);
            missing = await FindMissingFileAsync(manifest, cancellationToken);
            if (missing is null)
            {
                return;
            }

            await objects.DeleteAsync(KeyOf(manifest), cancellationToken);
        }

        throw new BackupException($"{objects.NameOf(missing)} was deleted or changed during the backup: run the backup again");
    }

    /// <summary>Deletes the backups that <paramref name="made"/> replaces, and the files that no remaining backup uses.</summary>
    public async Task PruneAsync(BackupManifest made, int count, Action<string> note, CancellationToken cancellationToken)
    {
        var unreadable = new List<string>();
        var manifests = await LoadAsync(unreadable.Add, cancellationToken);
        var expired = BackupRetention.FindExpired(manifests, made, count);
        foreach (var other in manifests.CountBy(static backup => backup.Cluster.ClusterId, StringComparer.Ordinal)
            .Where(other => other.Key != made.Cluster.ClusterId))
        {
            note($"{Location} also holds backups of cluster {other.Key}, which are kept: {other.Value}");
        }

        foreach (var old in expired)
        {
            await objects.DeleteAsync(KeyOf(old), cancellationToken);
        }

        if (unreadable is [var problem, ..])
        {
            note($"warning: {problem}; no segment files are deleted until it is removed, because it may refer to any of them");
            return;
        }

        var needed = manifests.Except(expired).Append(made)
            .SelectMany(manifest => manifest.Files)
            .Select(file => KeyOf(file.Topic, file.Partition, file.Run))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var upload in await objects.ListUploadsAsync(Topics, cancellationToken)
            .Where(static upload => SegmentKeyPattern.IsMatch(upload.Key)).ToArrayAsync(cancellationToken))
        {
            await objects.AbortAsync(upload, cancellationToken);
        }

        foreach (var file in await objects.ListAsync(Topics, cancellationToken)
            .Where(file => SegmentKeyPattern.IsMatch(file.Key) && !needed.Contains(file.Key)).ToArrayAsync(cancellationToken))
        {
            await objects.DeleteAsync(file.Key, cancellationToken);
        }
    }

    /// <summary>Lists a topic's segment files, including those of interrupted backups. Checks only headers and trailers.</summary>
    public async Task<IReadOnlyList<(int Partition, BackupRun Run)>> FilesOfAsync(Guid topic, CancellationToken cancellationToken)
    {
        var files = await objects.ListAsync($"{Topics}{topic}/", cancellationToken)
            .Where(static file => SegmentKeyPattern.IsMatch(file.Key)).ToArrayAsync(cancellationToken);
        await Parallel.ForEachAsync(
            files.Where(file => !_identified.ContainsKey(file)),
            new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = cancellationToken },
            async (file, token) => _identified[file] = await SegmentFile.TryIdentifyAsync(objects, file, token));
        return [.. files.Select(file => _identified[file]).OfType<(int, BackupRun)>()];
    }

    /// <summary>Writes a segment file durably.</summary>
    public async Task PutAsync(
        Guid topic, int partition, BackupRun run, IEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        var key = KeyOf(run.Of(topic, partition), new Offset(run.End));
        await objects.PutAsync(key, content.ToAsyncEnumerable(), cancellationToken);
        _identified[new ObjectInfo(key, run.Bytes)] = (partition, run);
    }

    private async Task<string?> FindMissingFileAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var present = await objects.ListAsync(Topics, cancellationToken).ToHashSetAsync(cancellationToken: cancellationToken);
        return manifest.Files.Select(static file => new ObjectInfo(KeyOf(file.Topic, file.Partition, file.Run), file.Run.Bytes))
            .Where(file => !present.Contains(file))
            .Select(static file => file.Key)
            .FirstOrDefault();
    }

    /// <summary>True if the prefix has no backup, but has objects that no interrupted backup can have left.</summary>
    private async Task<bool> IsForeignPrefixAsync(CancellationToken cancellationToken) =>
        !await objects.ListAsync(Manifests, cancellationToken).AnyAsync(static file => IsManifestKey(file.Key), cancellationToken)
        && await objects.ListAsync("", cancellationToken)
            .AnyAsync(static file => file.Key != BackupLock.Key && !SegmentKeyPattern.IsMatch(file.Key), cancellationToken);

    private static bool IsManifestKey(string key) =>
        DateTime.TryParseExact(key, $"'{Manifests}'{TimeFormat}'{Suffix}'", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    private static string KeyOf(BackupManifest manifest) =>
        Manifests + manifest.Time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + Suffix;
}
