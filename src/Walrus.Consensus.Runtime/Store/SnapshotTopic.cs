using Walrus.Storage;
using StoredEntries = Walrus.Storage.ReadResult;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Stores one snapshot as a partition with one chunk per entry. Chunk positions are indexed in memory. One writer and one reader.
/// </summary>
internal sealed class SnapshotTopic(PartitionLog partition, long number, Snapshot snapshot, int pieceBytesMax) : IWrittenSnapshot
{
    private readonly List<long> _begins = [];

    public long Number => number;

    /// <inheritdoc/>
    public Snapshot Snapshot => snapshot;

    /// <summary>The number of bytes written, or read back, so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>Appends the bytes, split into chunks that fit the entry size limit.</summary>
    public async ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            ReadOnlyMemory<byte> piece = bytes[..Math.Min(bytes.Length, pieceBytesMax)];
            _ = await partition.AppendAsync(piece.Span);
            Count(piece.Length);
            bytes = bytes[piece.Length..];
        }
    }

    /// <summary>Reads the whole snapshot. Returns null if its length or checksum does not match.</summary>
    public byte[]? ReadWhole()
    {
        byte[] whole = new byte[snapshot.Bytes];
        _begins.Clear();
        Bytes = 0;
        for (Offset at = partition.Start; at < partition.End;)
        {
            using StoredEntries read = partition.Read(at, LogTopic.RaftBatchBytesMax, Visibility.Written);
            if (read.Outcome != Storage.ReadOutcome.Entries)
            {
                return null;
            }

            foreach (EntryView piece in read.Entries)
            {
                if (piece.Value.Length > whole.Length - Bytes)
                {
                    return null;
                }

                piece.Value.CopyTo(whole.AsSpan((int)Bytes));
                Count(piece.Value.Length);
            }

            at = read.Next;
        }

        return Bytes == snapshot.Bytes && Crc32C.Compute(whole) == snapshot.Checksum ? whole : null;
    }

    /// <summary>
    /// Reads snapshot bytes from <paramref name="position"/> and returns how many were read. Reads fewer than requested at the end of the
    /// snapshot, or if its topic was deleted.
    /// </summary>
    public int Read(long position, Span<byte> into)
    {
        int done = 0;
        while (done < into.Length && position + done < Bytes)
        {
            int piece = PieceAt(position + done);
            Entry? entry = partition.ReadEntry(new Offset(partition.Start.Value + piece), Visibility.Written);
            if (entry is null)
            {
                return done;
            }

            ReadOnlySpan<byte> rest = entry.Value.Span[(int)(position + done - _begins[piece])..];
            int count = Math.Min(rest.Length, into.Length - done);
            rest[..count].CopyTo(into[done..]);
            done += count;
        }

        return done;
    }

    private void Count(int pieceBytes)
    {
        _begins.Add(Bytes);
        Bytes += pieceBytes;
    }

    private int PieceAt(long position)
    {
        int at = _begins.BinarySearch(position);
        return at >= 0 ? at : ~at - 1;
    }
}
