using System.Runtime.CompilerServices;
using Walrus.ObjectStorage;

namespace Walrus.Simulation.Cluster;

/// <summary>One node's client of the <see cref="SimBucket"/>. Segment objects can be corrupted during uploads and downloads.</summary>
internal sealed class SimObjectStore(SimBucket bucket, TierMistake? mistake) : IObjectStore
{
    private readonly Dictionary<string, byte[]> _sent = new(StringComparer.Ordinal);

    public string Location => "sim://bucket";

    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        _ = await bucket.RequestAsync(() => IsSegment(key) && bucket.Uploads.Add(key), cancellationToken);
        List<byte> all = [];
        await foreach (ReadOnlyMemory<byte> buffer in content.WithCancellation(cancellationToken))
        {
            all.AddRange(buffer.Span);
        }

        byte[] bytes = _sent[key] = [.. all];
        bool isStored = await bucket.RequestAsync(
            () =>
            {
                bool isIntact = !IsSegment(key) || !bucket.Fails();
                return (!IsSegment(key) || bucket.Uploads.Remove(key))
                    && (bucket.Objects[key] = (isIntact ? bytes : Corrupt([.. bytes], bit: 1), isIntact)).Bytes is not null;
            },
            cancellationToken);
        if (!isStored)
        {
            throw new ObjectStoreException("the upload was aborted");
        }
    }

    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        bucket.RequestAsync(() => bucket.Objects.TryAdd(key, (content.ToArray(), true)), cancellationToken);

    public async Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        byte[]? stored = await bucket.RequestAsync(() => bucket.Objects.GetValueOrDefault(key).Bytes, cancellationToken);
        stored = mistake is TrustsUploads ? _sent.GetValueOrDefault(key) ?? stored : stored;
        byte[]? range = stored?.Skip((int)position).Take(buffer.Length).ToArray();
        range = range is [_, ..] && IsSegment(key) && bucket.Fails() ? Corrupt(range, bit: 2) : range;
        range?.CopyTo(buffer);
        return range?.Length;
    }

    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) =>
        bucket.RequestAsync(() => bucket.Objects.GetValueOrDefault(key).Bytes?.LongLength, cancellationToken);

    public async IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (ObjectInfo item in await bucket.RequestAsync(
            () => With(prefix, bucket.Objects.Keys).Select(key => new ObjectInfo(key, bucket.Objects[key].Bytes.Length)).ToArray(),
            cancellationToken))
        {
            yield return item;
        }
    }

    public Task DeleteAsync(string key, CancellationToken cancellationToken) => bucket.RequestAsync(
        () => (mistake is DeletesAllAttempts && SegmentKey.TryParse(key) is { } parsed
            ? With(parsed.SegmentPrefix, bucket.Objects.Keys) : [key])
            .Count(bucket.Objects.Remove),
        cancellationToken);

    public async IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (string key in await bucket.RequestAsync(() => With(prefix, bucket.Uploads), cancellationToken))
        {
            yield return new IncompleteUpload(key, "");
        }
    }

    public Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken) =>
        bucket.RequestAsync(() => bucket.Uploads.Remove(upload.Key) || bucket.Objects.Remove(upload.Key), cancellationToken);

    public void Dispose() => _sent.Clear();

    private static bool IsSegment(string key) => key.StartsWith(SegmentKey.Root, StringComparison.Ordinal);

    private static string[] With(string prefix, IEnumerable<string> keys) =>
        [.. keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>Writes and reads flip different bits, or a corrupt read could undo a corrupt write.</summary>
    private byte[] Corrupt(byte[] bytes, byte bit)
    {
        int at = bucket.Random.Below(bytes.Length);
        bytes[at] ^= bit;
        return bucket.Random.Chance(300) ? bytes[..at] : bytes;
    }
}
