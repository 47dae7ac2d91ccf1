using Walrus.Storage;
using StoredEntries = Walrus.Storage.ReadResult;

namespace Walrus.Consensus.Runtime;

/// <summary>The Raft log as a partition of the store: an entry's offset is its index.</summary>
internal sealed class LogTopic(PartitionLog partition, int batchBytesMax)
{
    /// <summary>Maximum size of one storage batch of Raft entries.</summary>
    public const int RaftBatchBytesMax = 4 * 1024 * 1024;

    /// <summary>An upper estimate of the storage overhead per entry.</summary>
    private const int OverheadBytes = 64;

    /// <summary>An upper estimate of the storage overhead per batch.</summary>
    private const int BatchOverheadBytes = 128;

    private readonly long _batchBytes = Math.Min(RaftBatchBytesMax, batchBytesMax - BatchOverheadBytes);
    private byte[] _keys = [];
    private NewEntry[] _batch = [];

    /// <summary>The last entry's index, or the base index if the log is empty.</summary>
    public LogIndex Last => new(partition.End.Value - 1);

    /// <summary>Returns the largest entry payload that fits the batch size limit.</summary>
    public static int EntryBytesMax(int batchBytesMax) => batchBytesMax - BatchOverheadBytes - OverheadBytes - EntryKey.Bytes;

    /// <summary>
    /// Returns how many entries, starting at <paramref name="from"/>, fit one batch. An oversized entry forms its own batch.
    /// </summary>
    public int BatchAt(IReadOnlyList<LogEntry> entries, int from)
    {
        long bytes = 0;
        int at = from;
        while (at < entries.Count && at - from < BatchLimits.EntriesMax)
        {
            bytes += entries[at].Data.Length + EntryKey.Bytes + OverheadBytes;
            if (bytes > _batchBytes && at > from)
            {
                break;
            }

            at++;
        }

        return at - from;
    }

    /// <summary>Appends a range of <paramref name="entries"/> as one atomic batch.</summary>
    public ValueTask<AppendResult> AppendAsync(IReadOnlyList<LogEntry> entries, int from, int count)
    {
        if (_batch.Length < count)
        {
            _batch = new NewEntry[count];
            _keys = new byte[count * EntryKey.Bytes];
        }

        for (int i = 0; i < count; i++)
        {
            LogEntry entry = entries[from + i];
            Memory<byte> key = _keys.AsMemory(i * EntryKey.Bytes, EntryKey.Bytes);
            EntryKey.Write(entry, key.Span);
            _batch[i] = new NewEntry(entry.Data) { Key = key };
        }

        ValueTask<AppendResult> appended = partition.AppendAsync(_batch.AsSpan(0, count));
        Array.Clear(_batch, 0, count); // Release the payload references. Clear only the used part, because the array can be large.
        return appended;
    }

    /// <summary>Truncates the Raft log, removing the entry at <paramref name="first"/> and all later entries.</summary>
    public async ValueTask CutAsync(LogIndex first) => _ = await partition.CutAsync(new Offset(first.Value));

    /// <summary>Deletes the start of the Raft log, up to and including the entry at <paramref name="through"/>.</summary>
    public async ValueTask TrimAsync(LogIndex through) => _ = await partition.TrimAsync(new Offset(through.Value + 1));

    /// <summary>Implements <see cref="ILogReader.Read"/>.</summary>
    /// <exception cref="RestoredStateException">An entry is missing or has the wrong index.</exception>
    public void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into)
    {
        LogIndex at = from;
        while (at <= through && bytesMax > 0)
        {
            using StoredEntries read =
                partition.Read(new Offset(at.Value), (int)Math.Clamp(bytesMax, 1, RaftBatchBytesMax), Visibility.Written);
            if (read.Outcome != Storage.ReadOutcome.Entries)
            {
                throw new RestoredStateException(
                    $"Entry {at} of the Raft log is missing: its topic {partition.Topic} holds only offsets {read.Start} to {read.End}.");
            }

            foreach (EntryView view in read.Entries)
            {
                if (at > through || bytesMax <= 0)
                {
                    return;
                }

                LogEntry entry = Decode(at, view);
                into.Add(entry);
                bytesMax -= entry.Bytes;
                at = at.Next;
            }
        }
    }

    private LogEntry Decode(LogIndex index, EntryView view)
    {
        if (view.Offset.Value != index.Value || !EntryKey.TryRead(view.Key, index, out Term term, out EntryKind kind))
        {
            throw new RestoredStateException(
                $"The record at offset {view.Offset} of {partition.Topic} is not entry {index} of a Raft log. The log is corrupt.");
        }

        return new LogEntry(index, term, kind, view.Value.ToArray());
    }
}
