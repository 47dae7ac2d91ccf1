using System.Collections.Concurrent;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Caching;
using Walrus.Testing;

namespace Walrus.Storage.Tests.ReadAhead;

public sealed class BlockCacheTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private readonly ManualTime _time = new();
    private readonly FakeDisk _disk = new((12 * MiB) + 123);

    public void Dispose() => _disk.Dispose();

    [Theory]
    [InlineData(MiB)]
    [InlineData(130_001)]
    public void Read_OfNeighbouringRangesByTwoConsumers_LoadsEachBlockOnce(int rangeBytes)
    {
        using BlockCache cache = new(_disk, 64 * MiB, _time);
        CachedFile file = new(cache, _disk);

        for (int position = 0, bytes; position < _disk.Length; position += bytes)
        {
            // The last range includes the remainder. A read of a few bytes would use the page cache unless its prefetch had started.
            int left = (int)_disk.Length - position;
            bytes = left < 2 * rangeBytes ? left : rangeBytes;
            ShouldRead(file, position, bytes);
            ShouldRead(file, position, bytes);
        }

        _disk.BufferedReads.ShouldBe(0);
        _disk.LoadedBlocks.Order().ShouldBe(Enumerable.Range(0, file.Blocks));
    }

    [Fact]
    public async Task Read_AtTheStartOfALongRange_PrefetchesTheNextBlocks()
    {
        using BlockCache cache = new(_disk, 64 * MiB, _time);
        CachedFile file = new(cache, _disk);

        file.ReadExactly(0, new byte[MiB], rangeEnd: _disk.Length);

        await Wait.UntilAsync(() => _disk.LoadedBlocks.Count == (MiB / Block.Bytes) + DirectReadPolicy.WindowBlocks);
    }

    [Fact]
    public void Read_OfOneShortRange_LoadsOnlyItsBlocks()
    {
        BlockCache cache = new(_disk, 64 * MiB, _time);

        ShouldRead(new CachedFile(cache, _disk), (5 * Block.Bytes) + 100, 2 * Block.Bytes);

        cache.Dispose();
        _disk.LoadedBlocks.Order().ShouldBe([5, 6, 7]);
    }

    [Fact]
    public void Read_OfAFewBytes_UsesThePageCache()
    {
        using BlockCache cache = new(_disk, 64 * MiB, _time);

        ShouldRead(new CachedFile(cache, _disk), 1_000, 4_000);

        (_disk.BufferedReads, cache.Bytes).ShouldBe((1, 0));
    }

    [Fact]
    public void Read_FarBehindAnotherConsumer_UsesThePageCacheUntilTheFileIsIdle()
    {
        using BlockCache cache = new(_disk, 2 * MiB, _time);
        CachedFile file = new(cache, _disk);

        // With these gaps, no prefetch competes for the small cache.
        for (int index = 0; index < 10; index += 2)
        {
            ShouldRead(file, index * MiB, MiB);
        }

        file.UsesPageCache(0).ShouldBeTrue();
        ShouldRead(file, 0, MiB);
        _disk.BufferedReads.ShouldBe(1);

        _time.Advance(TimeSpan.FromMinutes(5));
        ShouldRead(file, 0, Block.Bytes);
        _disk.BufferedReads.ShouldBe(1);
    }

    [Fact]
    public void Cache_WithoutReads_FreesItsMemory()
    {
        using BlockCache cache = new(_disk, 64 * MiB, _time);
        ShouldRead(new CachedFile(cache, _disk), 0, MiB);
        cache.Bytes.ShouldBe(MiB);

        _time.Advance(TimeSpan.FromSeconds(20));

        cache.Bytes.ShouldBe(0);
    }

    [Fact]
    public void Read_BeyondTheEndOfTheFile_ReportsCorruption()
    {
        using BlockCache cache = new(_disk, 64 * MiB, _time);
        CachedFile file = new(cache, _disk);

        Should.Throw<StoreCorruptException>(() => file.ReadExactly(_disk.Length - 100, new byte[MiB], _disk.Length));
    }

    [Fact]
    public void Read_AfterTheCacheIsDisposed_UsesThePageCache()
    {
        BlockCache cache = new(_disk, 64 * MiB, _time);
        cache.Dispose();

        ShouldRead(new CachedFile(cache, _disk), 0, MiB);

        (_disk.BufferedReads, cache.Bytes).ShouldBe((1, 0));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 8)]
    [InlineData(3, 100)]
    public async Task Read_ByManyThreadsWithFailingDirectReads_ReturnsTheFilesBytesWithinTheCapacity(int seed, int blocks)
    {
        _disk.FailsEvery = 7;
        using BlockCache cache = new(_disk, blocks * Block.Bytes, _time);
        CachedFile[] files = [.. Enumerable.Range(0, 40).Select(_ => new CachedFile(cache, _disk))];

        await Task.WhenAll(Enumerable.Range(0, 4).Select(thread => Task.Factory.StartNew(
            () => ReadRandomly(new Random((seed * 10) + (thread / 2))),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        _disk.LoadedBlocks.ShouldNotBeEmpty();

        void ReadRandomly(Random random)
        {
            foreach (CachedFile file in files)
            {
                for (int position = random.Next(11 * MiB), left = 8; left > 0 && position < _disk.Length; left--)
                {
                    int bytes = (int)Math.Min(random.Next(1, 400_000), _disk.Length - position);
                    ShouldRead(file, position, bytes, rangeEnd: _disk.Length);
                    cache.Bytes.ShouldBeLessThanOrEqualTo(blocks * Block.Bytes);
                    position += bytes;
                }
            }
        }
    }

    [Fact]
    public void Read_OfARealFile_ReturnsItsBytes()
    {
        using TempDirectory directory = new();
        File.WriteAllBytes(directory.File("pack"), _disk.Content);
        OsFileSystem files = new(JournalBackend.Positioned);
        using IFile real = files.Open(directory.File("pack"), FileOpening.ExistingReadOnly);
        using BlockCache cache = new(files.DirectReader ?? _disk, 4 * MiB, _time);
        CachedFile file = new(cache, real);

        for (long position = 77; position < real.Length; position += MiB)
        {
            ShouldRead(file, position, (int)Math.Min(MiB, real.Length - position), rangeEnd: real.Length);
        }
    }

    [Fact]
    public void Read_OfExtents_LoadsOnlyTheirPages()
    {
        (long Position, long Bytes)[] ranges = [.. Enumerable.Range(0, 30).Select(i => (5_000 + (i * 400_001L), 75_000L))];
        BlockCache cache = new(_disk, 64 * MiB, _time);
        CachedFile file = new(cache, _disk, new FileExtents(ranges));

        Array.ForEach(ranges, range => ShouldRead(file, range.Position, (int)range.Bytes, ranges[^1].Position + ranges[^1].Bytes));

        cache.Dispose();
        _disk.BufferedReads.ShouldBe(0);
        _disk.DirectBytes.ShouldBeInRange(30 * 75_000, 30 * (75_000 + 8_192));
    }

    [Fact]
    public void Read_OfRandomExtentsOfARealFile_ReturnsTheirBytes()
    {
        using TempDirectory directory = new();
        File.WriteAllBytes(directory.File("journal"), _disk.Content);
        OsFileSystem files = new(JournalBackend.Positioned);
        using IFile real = files.Open(directory.File("journal"), FileOpening.ExistingReadOnly);
        using BlockCache cache = new(files.DirectReader ?? _disk, 4 * MiB, _time);
        Seeds.Run(10, seed =>
        {
            Random random = new(seed);
            List<(long Position, long Bytes)> ranges = [];
            for (long position = random.Next(10_000); position < 10 * MiB; position += random.Next(1 << random.Next(20)))
            {
                ranges.Add((position, 1 + random.Next(1 << random.Next(10, 21))));
                position += ranges[^1].Bytes;
            }

            CachedFile file = new(cache, real, new FileExtents(ranges));
            ranges.ForEach(range => ShouldRead(file, range.Position, (int)range.Bytes, ranges[^1].Position + ranges[^1].Bytes));
        });
    }

    [Theory]
    [InlineData(75_000, 400_000, true)]
    [InlineData(2_000, 2_032, true)]
    [InlineData(20_000, 400_000, false)]
    [InlineData(700, 2_800, false)]
    public void Suits_ByTheLengthAndDistanceOfRanges_AcceptsLongOrAdjacentOnes(int bytes, int stride, bool suits)
    {
        FileExtents extents = new(Enumerable.Range(0, 1_000).Select(i => ((long)i * stride, (long)bytes)));

        DirectReadPolicy.Suits(extents, 1_000L * bytes).ShouldBe(suits);
    }

    private void ShouldRead(CachedFile file, long position, int bytes, long? rangeEnd = null)
    {
        byte[] read = new byte[bytes];
        file.ReadExactly(position, read, rangeEnd ?? position + bytes);
        read.AsSpan().SequenceEqual(_disk.Content.AsSpan((int)position, bytes)).ShouldBeTrue($"{bytes} bytes at {position}");
    }

    /// <summary>One file of random bytes, which counts both kinds of reads.</summary>
    private sealed class FakeDisk : IReadOnlyFile, IDirectReader
    {
        private int _bufferedReads;
        private int _directReads;
        private int _directBytes;

        public FakeDisk(int bytes)
        {
            Content = new byte[bytes];
            new Random(1).NextBytes(Content);
        }

        public byte[] Content { get; }

        public string Path => "pack";

        public long Length => Content.Length;

        public int BufferedReads => _bufferedReads;

        public int DirectBytes => _directBytes;

        public ConcurrentQueue<int> LoadedBlocks { get; } = new();

        /// <summary>Every such direct read is short or fails.</summary>
        public int FailsEvery { get; set; } = int.MaxValue;

        public int Read(long position, Span<byte> into)
        {
            Interlocked.Increment(ref _bufferedReads);
            return Copy(position, into);
        }

        public int? TryRead(string path, ReadOnlySpan<FileRange> ranges, ReadOnlySpan<AlignedBuffer> into)
        {
            if (Interlocked.Increment(ref _directReads) is var number && number % FailsEvery == 0)
            {
                into[0].Span.Fill(0xEE);
                return number % 2 == 0 ? null : 10;
            }

            byte[] joined = new byte[into.Length * Block.Bytes];
            int done = 0;
            foreach (FileRange range in ranges)
            {
                done += Copy(range.Position, joined.AsSpan(done, range.Bytes));
            }

            for (int i = 0; i < into.Length; i++)
            {
                LoadedBlocks.Enqueue((int)(ranges[0].Position / Block.Bytes) + i);
                joined.AsSpan(i * Block.Bytes, Block.Bytes).CopyTo(into[i].Span);
            }

            Interlocked.Add(ref _directBytes, done);
            return done;
        }

        public void Dispose()
        {
        }

        private int Copy(long position, Span<byte> into)
        {
            int count = (int)Math.Min(into.Length, Length - position);
            Content.AsSpan((int)position, count).CopyTo(into);
            return count;
        }
    }
}
