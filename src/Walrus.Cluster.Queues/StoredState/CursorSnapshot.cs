using System.Collections.Immutable;
using System.Text;

namespace Walrus.Cluster.Queues;

/// <summary>Splits a snapshot into cursor topic records.</summary>
internal static class CursorSnapshot
{
    private const int PositionBytes = 32; // The maximum encoded size, excluding the name.
    private const int RangeBytes = 8; // The estimated encoded size of a range.

    /// <summary>
    /// Returns a snapshot's records: a begin record, chunks of about <paramref name="pieceBytes"/> bytes and an end record. The item count
    /// in the begin and end records includes both cursors and group state.
    /// </summary>
    public static IEnumerable<CursorRecord> Records(
        SegmentNumber segment,
        long snapshot,
        IReadOnlyCollection<CursorPosition> cursors,
        IReadOnlyCollection<QueueItem> groups,
        int pieceBytes)
    {
        int count = cursors.Count + groups.Count;
        yield return new CursorsBegin(segment, snapshot, count);
        foreach (ImmutableArray<CursorPosition> some in Pieces(cursors, static cursor => BytesOf(cursor.Key.Name, ranges: 0), pieceBytes))
        {
            yield return new CursorsPiece(segment, snapshot, some);
        }

        foreach (ImmutableArray<QueueItem> items in Pieces(groups, BytesOf, pieceBytes))
        {
            yield return new QueuesPiece(segment, snapshot, items);
        }

        yield return new CursorsEnd(segment, snapshot, count);
    }

    private static int BytesOf(QueueItem item) =>
        BytesOf(item.Key.Name, (item.Part?.Ranges.Length ?? 0) + item.Failures.Length + item.Archived.Length)
        + item.Failures.Sum(static failure => Encoding.UTF8.GetByteCount(failure.Reason + failure.Error));

    private static int BytesOf(CursorName name, int ranges) =>
        PositionBytes + Encoding.UTF8.GetByteCount(name.Value) + (ranges * RangeBytes);

    private static IEnumerable<ImmutableArray<T>> Pieces<T>(IEnumerable<T> items, Func<T, int> bytesOf, int pieceBytes)
    {
        ImmutableArray<T>.Builder piece = ImmutableArray.CreateBuilder<T>();
        int bytes = 0;
        foreach (T item in items)
        {
            piece.Add(item);
            bytes += bytesOf(item);
            if (bytes >= pieceBytes)
            {
                yield return piece.DrainToImmutable();
                bytes = 0;
            }
        }

        if (piece.Count > 0)
        {
            yield return piece.DrainToImmutable();
        }
    }
}
