using System.Collections.Concurrent;
using System.Numerics;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Reads uploaded segments from the object store through a bounded cache, and verifies all data before returning it. Thread-safe.
/// </summary>
internal sealed class RemoteSegmentReader(IClusterView view, TierOptions options, TierLog log, TimeProvider time) : IDisposable
{
    private const int ReadAheadChunks = 3;
    private const int IndexChunk = -1;
    private const int DamagedMax = 100;

    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromMinutes(1);

    private readonly DownloadCache<(SegmentKey Key, int Chunk)> _cache =
        new(options.CacheBytes, options.Interval, time) { Failed = log.DownloadFailed };

    private readonly ConcurrentDictionary<(Source Source, long Position), string> _damaged = new();
    private readonly CancellationTokenSource _stop = new();

    public long CachedBytes => _cache.Bytes;

    /// <summary>
    /// The error messages for objects that reads on this node have found missing or corrupt. Omits objects that are no longer needed.
    /// </summary>
    public IEnumerable<string> Damage
    {
        get
        {
            foreach ((Source source, long position) in _damaged.Keys.Where(item => Find(item.Source.Segment) != item.Source))
            {
                _ = _damaged.TryRemove((source, position), out _);
            }

            return _damaged.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        }
    }

    /// <summary>
    /// Reads batches from a segment's object, like a read from a replica. On failure, <see cref="SegmentChunk.Problem"/> names the object.
    /// </summary>
    public async ValueTask<SegmentChunk> ReadAsync(ReadRequest request, CancellationToken cancellationToken)
    {
        if (Find(request.Segment) is not { } source)
        {
            return SegmentChunk.Without(ReplicaReadStatus.NoCopy);
        }

        SegmentChunk? read = null;
        _ = await time.WithinAsync(
            ClusterTimeouts.ReadWaitMax, async token => read = await ReadAsync(source, request, token), cancellationToken);
        return read ?? Failure($"{NameOf(source)} is still being downloaded");
    }

    /// <summary>
    /// Finds the first record from an offset on whose timestamp is at least <paramref name="timestamp"/>. Null on failure.
    /// </summary>
    public async ValueTask<TimeResponse?> FindTimeAsync(
        SegmentId segment, Offset from, EntryTimestamp timestamp, CancellationToken cancellationToken)
    {
        TimeResponse? search = null;
        if (Find(segment) is { } source)
        {
            _ = await time.WithinAsync(
                ClusterTimeouts.ReadWaitMax, async token =>
                    search = await FindTimeAsync(source, from, timestamp, token), cancellationToken);
        }

        return search;
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private static SegmentChunk Failure(string? problem) => SegmentChunk.Without(ReplicaReadStatus.Unreadable, problem: problem);

    private static long SizeOf(ObjectChunk chunk) => BitOperations.RoundUpToPowerOf2((uint)chunk.Bytes);

    private static long IndexSizeOf(Source source) => 3L * SegmentIndex.BytesOf(source.Object.Chunks);

    private async Task<SegmentChunk> ReadAsync(Source source, ReadRequest request, CancellationToken cancellationToken)
    {
        Download index = await IndexAsync(source, cancellationToken);
        if (index.Value is not ObjectChunk[] chunks || Array.FindIndex(chunks, chunk => chunk.End > request.From) is var number
            && number < 0)
        {
            return Failure(index.Problem);
        }

        ValueTask<SegmentChunk> read = _cache.UseAsync(
            (source.Key, number), SizeOf(chunks[number]), () => DownloadAsync(source, chunks[number]), Copy, cancellationToken);
        ReadAhead(source, chunks, number + 1);
        return await read;

        SegmentChunk Copy(Download download, bool isHit)
        {
            log.Read(isHit);
            int bytesMax = Math.Clamp(request.BytesMax, 1, PortableSegment.PieceBytesMax);
            return (download.Value as CachedChunk)?.Read(request.From, bytesMax, request.AreStored) is var (batches, owner)
                ? new SegmentChunk(new ReplicaReadHeader(ReplicaReadStatus.Batches, chunks[^1].End, chunks[^1].End), batches, owner)
                : Failure(download.Problem ?? $"{NameOf(source)} has a batch after offset {request.From} that cannot be decompressed");
        }
    }

    private async Task<TimeResponse?> FindTimeAsync(
        Source source, Offset from, EntryTimestamp timestamp, CancellationToken cancellationToken)
    {
        if ((await IndexAsync(source, cancellationToken)).Value is not ObjectChunk[] chunks)
        {
            return null;
        }

        foreach ((int number, ObjectChunk chunk) in chunks.Index().Where(item => item.Item.End > from && item.Item.Latest >= timestamp))
        {
            TimeResponse? search = await _cache.UseAsync(
                (source.Key, number), SizeOf(chunk), () => DownloadAsync(source, chunk),
                (download, _) => (download.Value as CachedChunk)?.FindTime(from, timestamp), cancellationToken);
            if (search is not { First: null })
            {
                return search;
            }
        }

        return new TimeResponse(First: null);
    }

    /// <summary>Prefetches the chunks from <paramref name="next"/> on, and continues into the following remote segments.</summary>
    private void ReadAhead(Source source, ObjectChunk[] chunks, int next)
    {
        for (int left = ReadAheadChunks; left > 0; left--, next++)
        {
            if (next == chunks.Length)
            {
                if (view.State.FindPartition(source.Segment.Partition)?.At(chunks[^1].End) is not { IsRemote: true } segment
                    || Find(source.Segment with { Number = segment.Number }) is not { } following
                    || _cache.Prefetch((following.Key, IndexChunk), IndexSizeOf(following), () => DownloadIndexAsync(following))
                        is not ObjectChunk[] index)
                {
                    return;
                }

                (source, chunks, next) = (following, index, 0);
            }

            (Source of, ObjectChunk chunk) = (source, chunks[next]);
            _ = _cache.Prefetch((of.Key, next), SizeOf(chunk), () => DownloadAsync(of, chunk));
        }
    }

    private ValueTask<Download> IndexAsync(Source source, CancellationToken cancellationToken) => _cache.UseAsync(
        (source.Key, IndexChunk), IndexSizeOf(source), () => DownloadIndexAsync(source), static (index, _) => index, cancellationToken);

    private Task<Download> DownloadIndexAsync(Source source)
    {
        byte[] tail = new byte[SegmentIndex.BytesOf(source.Object.Chunks)];
        return DownloadAsync(
            source, source.Object.Length - tail.Length, tail, () => SegmentIndex.TryReadChunks(source.Key, tail, source.Object.Length));
    }

    /// <summary>After a failure the buffer is not returned to its pool, because a cancelled request may still write to it.</summary>
    private Task<Download> DownloadAsync(Source source, ObjectChunk chunk)
    {
        byte[] buffer = BytePool.Rent(chunk.Bytes);
        return DownloadAsync(source, chunk.Position, buffer.AsMemory(0, chunk.Bytes), () =>
            Crc32C.Compute(buffer.AsSpan(0, chunk.Bytes)) == chunk.Checksum ? new CachedChunk(buffer, chunk.Bytes) : null);
    }

    private async Task<Download> DownloadAsync(Source source, long position, Memory<byte> buffer, Func<object?> parse)
    {
        int? length = null;
        string? problem;
        try
        {
            bool isInTime = await time.WithinAsync(
                DownloadTimeout, async token => length = await options.Store.ReadAsync($"{source.Key}", position, buffer, token),
                _stop.Token);
            problem = isInTime ? null : $"cannot read {NameOf(source)}: the download timed out";
        }
        catch (Exception failure)
        {
            // A store can throw any exception. Its failure must not empty the cache.
            problem = failure is ObjectStoreException ? failure.Message : $"cannot read {NameOf(source)}: {failure.Message}";
        }

        log.Downloaded(length ?? 0);
        if (problem is not null)
        {
            log.CountError("download");
            return new Download(null, problem);
        }

        if (length == buffer.Length && parse() is { } value)
        {
            _ = _damaged.TryRemove((source, position), out _);
            return new Download(value);
        }

        problem = $"{NameOf(source)} is {(length is null ? "missing" : length < buffer.Length ? "truncated" : "corrupt")}: "
            + $"restore that object, or delete the records of segment {view.State.NameOf(source.Segment)}";
        log.CountError("download");
        if (_damaged.TryGetValue((source, position), out string? known) ? known != problem : _damaged.Count < DamagedMax)
        {
            _damaged[(source, position)] = problem;
            log.Damaged(problem);
        }

        return new Download(null, problem);
    }

    private Source? Find(SegmentId id) =>
        view.State.FindTopic(id.Partition.Topic) is { } topic && topic.Find(id.Partition.Number)?.Find(id.Number)?.Object is { } stored
            ? new Source(id, stored.KeyOf(topic.Uuid, id.Partition.Number, id.Number), stored)
            : null;

    private string NameOf(Source source) => options.Store.NameOf($"{source.Key}");

    private sealed record Source(SegmentId Segment, SegmentKey Key, SegmentObject Object);
}
