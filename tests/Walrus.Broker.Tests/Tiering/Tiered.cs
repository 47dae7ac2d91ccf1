using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

/// <summary>Makes the topic of the compaction tests a tiered one, whose records leave the disks within seconds.</summary>
internal static class Tiered
{
    public static Task CreateTieredAsync(this WalrusClient client, params string[] settings) => client.CreateTopicAsync(
        Topic, settings: Patch(["remote.storage.enable=true", "segment.ms=1", .. settings.DefaultIfEmpty("local.retention.bytes=0")]));

    public static SettingsPatch Patch(params string[] settings) => settings.Select(static setting => setting.Split('='))
        .Aggregate(new SettingsPatch(), static (patch, setting) => patch.WithConfig(setting[0], setting[1]));

    /// <summary>Waits until the records below an offset are only in the object store.</summary>
    public static Task UntilRemoteAsync(this WalrusClient client, long end) => client.WaitForAsync(partition =>
        partition.Segments[^1].Base >= end
        && partition.Segments.All(segment => segment.Base >= end || segment.Count == 0 || segment.Replicas.Count == 0));

    public static async Task<string[]> KeysAsync(this WalrusClient client) =>
        [.. (await client.DescribeAsync(Topic)).Partitions[0].Segments.Select(static segment => segment.Object).OfType<string>()];

    public static Task UntilProblemAsync(this WalrusClient client, string text) => Wait.UntilAsync(async () =>
        (await client.ClusterAsync()).Tier!.Problems.Any(problem => problem.Contains(text, StringComparison.Ordinal)));
}

/// <summary>A store in a temporary directory that a test can stop, or whose downloads it can hold.</summary>
internal sealed class TestStore : IObjectStore
{
    private readonly TempDirectory _folder = new();
    private int _downloads;

    public string Location => _folder.Path;

    public bool IsDown { get; set; }

    /// <summary>Reads of segment objects wait for this task.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>The number of reads of segment objects.</summary>
    public int Downloads => _downloads;

    /// <summary>The keys of the segment objects and unfinished uploads.</summary>
    public string[] Segments => Directory.Exists(PathOf("topics"))
        ? [.. Directory.GetFiles(PathOf("topics"), "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(Location, file).Replace('\\', '/')).Order()]
        : [];

    private FolderObjectStore Store => IsDown ? throw new ObjectStoreException("the test store is down") : new(Location);

    public string PathOf(string key) => Path.GetFullPath(key, Location);

    public Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        Store.PutAsync(key, content, cancellationToken);

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        Store.TryCreateAsync(key, content, cancellationToken);

    public async Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (SegmentKey.TryParse(key) is not null)
        {
            Interlocked.Increment(ref _downloads);
            await Gate.WaitAsync(cancellationToken);
        }

        return await Store.ReadAsync(key, position, buffer, cancellationToken);
    }

    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) => Store.GetLengthAsync(key, cancellationToken);

    public IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, CancellationToken cancellationToken) =>
        Store.ListAsync(prefix, cancellationToken);

    public Task DeleteAsync(string key, CancellationToken cancellationToken) => Store.DeleteAsync(key, cancellationToken);

    public IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(string prefix, CancellationToken cancellationToken) =>
        Store.ListUploadsAsync(prefix, cancellationToken);

    public Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken) => Store.AbortAsync(upload, cancellationToken);

    public void Dispose() => _folder.Dispose();
}
