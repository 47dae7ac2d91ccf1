using System.Buffers;
using System.Text;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// Records that only one queue may read, such as the copy of a retried job (docs/internals/decisions/0101-retries-reach-one-queue.md).
/// </summary>
internal static class HiddenRecords
{
    /// <summary>Its value is the queue's group. Producers cannot write it, and consumers never get it.</summary>
    public const string Header = "walrus-visible-only-to";

    private static readonly byte[] HeaderBytes = Encoding.ASCII.GetBytes(Header);

    public static bool IsHidden(in EntryView record) => record.HeaderCount > 0 && record.HasHeader(Header);

    public static Entry Hide(Entry record, string group) =>
        record with { Headers = [.. record.Headers.Take(BatchLimits.EntryHeadersMax - 1), new(Header, Encoding.UTF8.GetBytes(group))] };

    /// <summary>Returns the group that may read a hidden record, or null for any other record.</summary>
    public static string? OwnerOf(Entry record) =>
        record.Headers is [.., { Name: Header, Value: var group }] ? Encoding.UTF8.GetString(group.GetValueOrDefault().Span) : null;

    /// <summary>Returns a record as the queues of <paramref name="group"/> see it, or null if it is hidden from them.</summary>
    public static Entry? ShowTo(string? group, Entry record) => OwnerOf(record) switch
    {
        null => record,
        var owner when owner == group => record with { Headers = [.. record.Headers.SkipLast(1)] },
        _ => null,
    };

    /// <summary>
    /// Copies verified batches without their hidden records, which leave gaps as compaction does. Returns null if there is none. The
    /// result has no batch that ends before <paramref name="from"/>.
    /// </summary>
    /// <remarks>A compressed batch is copied as it is. Only a producer's batch is served compressed.</remarks>
    public static ArrayBufferWriter<byte>? Remove(ReadOnlySpan<byte> batches, Offset from)
    {
        if (batches.IndexOf(HeaderBytes) < 0)
        {
            return null;
        }

        using BatchFilter filter = new();
        ArrayBufferWriter<byte> visible = new(batches.Length);
        bool hasRemoved = false;
        for (; BatchHeader.TryRead(batches, out BatchHeader header); batches = batches[header.TotalBytes..])
        {
            ReadOnlySpan<byte> batch = batches[..header.TotalBytes];
            if (header.IsCompressed || header.Kind != BatchKind.Plain || BatchFilter.Scan(batch, static (in record) => !IsHidden(record)))
            {
                visible.Write(batch);
                continue;
            }

            filter.Filter(batch, (in record) => record.Offset >= from && !IsHidden(record), visible);
            hasRemoved = true;
        }

        return hasRemoved ? visible : null;
    }

    /// <summary>Like <see cref="Remove"/>, but a marker takes the place of a hidden last record, so that a Kafka client advances.</summary>
    public static ReadOnlyMemory<byte>? RemoveForKafka(ReadOnlySpan<byte> batches, Offset from)
    {
        if (Remove(batches, from) is not { } visible)
        {
            return null;
        }

        BatchHeader last = LastOf(batches);
        if (visible.WrittenCount == 0 || LastOf(visible.WrittenSpan).NextOffset < last.NextOffset)
        {
            visible.Write(ControlBatches.EmptyCommit(last.LastOffset, last.MaxTimestamp));
        }

        return visible.WrittenMemory;
    }

    private static BatchHeader LastOf(ReadOnlySpan<byte> batches)
    {
        BatchHeader last = default;
        for (; BatchHeader.TryRead(batches, out BatchHeader header); batches = batches[header.TotalBytes..])
        {
            last = header;
        }

        return last;
    }
}
