using Walrus.Testing;

namespace Walrus.Cluster.Tests.Tiering;

public sealed class DownloadCacheTests
{
    private const int Item = 10_000;

    private readonly ManualTime _time = new();
    private readonly DownloadCache<int> _cache;
    private int _downloads;

    public DownloadCacheTests() => _cache = new DownloadCache<int>(8 * Item, TimeSpan.FromSeconds(1), _time);

    [Fact]
    public async Task Cache_With500ColdReaders_StaysWithinItsBound_AndEvictsNothingInUse()
    {
        TaskCompletionSource gate = new();
        int alive = 0;

        Task<bool>[] readers =
        [
            .. Enumerable.Range(0, 500).Select(reader => _cache.UseAsync(
                reader % 100, Item, DownloadAsync, (item, _) => ((MemoryStream)item.Value!).CanRead && item.Problem is null, default)
                    .AsTask()),
        ];
        gate.SetResult();

        (await Task.WhenAll(readers).Soon()).ShouldAllBe(static wasOpen => wasOpen);
        _downloads.ShouldBe(100);

        async Task<Download> DownloadAsync()
        {
            Interlocked.Increment(ref _downloads);
            bool fits = Interlocked.Increment(ref alive) <= 8;
            await gate.Task;
            return new Download(new Counted(() => Interlocked.Decrement(ref alive)), fits ? null : "the bound was exceeded");
        }
    }

    [Fact]
    public async Task Download_WhoseReaderGivesUp_ServesTheNextReader()
    {
        TaskCompletionSource<Download> download = new();
        using CancellationTokenSource timeout = new();
        Task first = ReadAsync(1, 100 * Item, download.Task, timeout.Token);

        await timeout.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(first);
        download.SetResult(new Download("larger than the cache"));

        (await ReadAsync(1, 100 * Item, download.Task).Soon()).Value.ShouldBe("larger than the cache");
        _downloads.ShouldBe(1);
    }

    [Fact]
    public async Task Failure_IsRememberedBriefly_AndThenRetried()
    {
        Task<Download> good = Task.FromResult(new Download("value"));
        await ReadAsync(1, Item, Task.FromResult(new Download(null, "down"))).Soon();

        (await ReadAsync(1, Item, good).Soon()).Problem.ShouldBe("down");
        _time.Advance(TimeSpan.FromSeconds(1));
        (await ReadAsync(1, Item, good).Soon()).Value.ShouldBe("value");
    }

    [Fact]
    public async Task Download_ThatThrows_FailsItsReaderAndFreesMemoryForTheRetry()
    {
        Task<Download> good = Task.FromResult(new Download("value"));
        await ReadAsync(1, Item, good).Soon();

        Download failed = await ReadAsync(2, Item, Task.FromException<Download>(new InsufficientMemoryException("no memory"))).Soon();

        failed.Problem.ShouldNotBeNull().ShouldContain("no memory");
        _cache.Bytes.ShouldBeLessThan(Item);
        _time.Advance(TimeSpan.FromSeconds(1));
        (await ReadAsync(2, Item, good).Soon()).Value.ShouldBe("value");
    }

    [Fact]
    public void Prefetch_OfManyItems_TakesAtMostAQuarterOfTheCache()
    {
        for (int key = 0; key < 10; key++)
        {
            _ = _cache.Prefetch(key, Item, static () => new TaskCompletionSource<Download>().Task);
        }

        _cache.Bytes.ShouldBe(2 * Item);
    }

    [Fact]
    public async Task Prefetch_ForMorePartitionsThanFit_DownloadsEachChunkOnce()
    {
        const int Partitions = 3;
        const int Chunks = 10;
        Task<Download> chunk = Task.FromResult(new Download("chunk"));
        IEnumerable<int> reads = from number in Enumerable.Range(0, Chunks)
                                 from piece in Enumerable.Range(0, 4)
                                 from partition in Enumerable.Range(0, Partitions)
                                 select (partition * Chunks) + number;
        foreach (int key in reads)
        {
            await ReadAsync(key, Item, chunk).Soon();
            for (int next = key + 1; next <= key + 3 && next % Chunks != 0; next++)
            {
                _ = _cache.Prefetch(next, Item, Counting(chunk));
            }
        }

        _downloads.ShouldBe(Partitions * Chunks);
    }

    private Task<Download> ReadAsync(int key, long bytes, Task<Download> result, CancellationToken cancellationToken = default) =>
        _cache.UseAsync(key, bytes, Counting(result), static (item, _) => item, cancellationToken).AsTask();

    private Func<Task<Download>> Counting(Task<Download> result) => () =>
    {
        Interlocked.Increment(ref _downloads);
        return result;
    };

    private sealed class Counted(Action disposed) : MemoryStream
    {
        protected override void Dispose(bool disposing)
        {
            disposed();
            base.Dispose(disposing);
        }
    }
}
