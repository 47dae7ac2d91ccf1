using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Telemetry;

namespace Walrus.Storage.Journal;

/// <summary>
/// Appends records to the journal and rolls to the next file when one is full. Requires the journal write lock, except for reading
/// <see cref="End"/>.
/// </summary>
/// <remarks>
/// Each file starts with a checkpoint (a snapshot of the store's metadata), so older files can be recycled once they are archived. The end
/// of each file is reserved for records that free space, such as deletions. Small records are buffered in <see cref="JournalStage"/> to
/// save system calls.
/// </remarks>
internal sealed class JournalWriter(
    StoreIdentity identity,
    JournalRing ring,
    JournalStage stage,
    Func<IEnumerable<CheckpointItem>> checkpoint,
    TimeProvider time,
    EngineEvents events)
{
    /// <summary>Minimum bytes per journal file reserved for trim and delete records, so that they succeed on a full disk.</summary>
    public const int JournalFreeingReserveBytes = 2 * 1024;

    /// <summary>Fraction (1/n) of a journal file reserved for trim and delete records.</summary>
    public const int FreeingShareOfFile = 64;

    /// <summary>
    /// The fraction (1/n) at the end of the active journal file that ordinary appends leave free while the next file is not ready. Raft and
    /// the engine's key-value store can still write there.
    /// </summary>
    private const int HeadroomShareOfFile = 16;

    private readonly WritebackPacer _behind = new(time);
    private readonly OpenBatchBuffer _note = new(stage);
    private readonly int _reserveBytes = ReserveBytes(ring.FilesEverMax, ring.FileBytes);
    private readonly int _freeingReserveBytes = FreeingReserveBytes(ring.FileBytes);
    private int _next;
    private ulong _flushedTo;
    private JournalFile? _current;
    private Walk _walk = new(default, default, default);
    private int _level;

    /// <summary>The active journal file.</summary>
    public JournalFile Current =>
        _current ?? throw new InvalidOperationException("The journal cannot be used before its first file is started.");

    /// <summary>The end (exclusive) of the records written to the OS, flushed or not.</summary>
    public JournalPosition End => Volatile.Read(ref _current)?.EndPosition ?? default;

    /// <summary>
    /// The position up to which the journal has been flushed. Never decreases. Every record stores it, so that recovery can tell corruption
    /// from a torn write.
    /// </summary>
    public JournalPosition FlushedTo
    {
        get => JournalPosition.FromPacked(Volatile.Read(ref _flushedTo));
        set => Volatile.Write(ref _flushedTo, value.Packed);
    }

    /// <summary>
    /// The generation (sequence number) of the oldest journal file that recovery may replay after power loss. Files from this one on must
    /// not be modified, even if they are kept as long-term storage.
    /// </summary>
    public Generation OldestReplayable =>
        Volatile.Read(ref _walk) is var walk && FlushedTo.Generation >= walk.Began ? walk.Oldest : walk.OldestBefore;

    /// <summary>The store's format level (its on-disk format version). <see cref="TryRaise"/> upgrades it.</summary>
    public FormatLevel Level
    {
        get => new(Volatile.Read(ref _level));
        init => _level = value.Value;
    }

    /// <summary>
    /// The initial CRC value for the next journal record. It depends on the record's file position, so a stale record is never valid
    /// elsewhere.
    /// </summary>
    public ChecksumSeed NextChecksumSeed => identity.Salt.At(_next);

    /// <summary>True when the next journal file should be prepared.</summary>
    public bool IsNextWanted => Current.End > NextWantedFrom;

    /// <summary>The byte position in the active journal file beyond which the next file should be prepared.</summary>
    public long NextWantedFrom => ring.FileBytes / 4;

    /// <summary>Where the next record of the current file begins. Requires the journal write lock.</summary>
    public int NextPosition => _next;

    /// <summary>
    /// Returns the bytes set aside at the end of each journal file for recording deletions and completed archiving, so that space can still
    /// be freed when the journal is full.
    /// </summary>
    public static int ReserveBytes(int filesMax, long fileBytes) =>
        (RecordFrame.PaddedBytes(RecordFrame.Bytes + PackPublishedBody.FixedBytes) * (filesMax + 2))
        + RecordFrame.PaddedBytes(RecordFrame.Bytes) + FreeingReserveBytes(fileBytes);

    /// <summary>
    /// True to start writeback of appended data in the background, ahead of the next flush. False when every append is flushed.
    /// </summary>
    public bool WritesBehind { get; init; }

    /// <summary>
    /// The number of unflushed bytes above which appends wait for a flush. Adapts to the disk throughput if that is measured.
    /// </summary>
    public long UnflushedBytesMax => Current.WritesBehind?.UnflushedBytesMax ?? UnpacedBytesMax;

    /// <summary>The value of <see cref="UnflushedBytesMax"/> when disk throughput is not measured.</summary>
    public long UnpacedBytesMax { get; init; } = FsyncSchedule.UnflushedBytesMax;

    /// <summary>The append queue size at which backpressure starts. Adapts to disk throughput to limit flush latency.</summary>
    public long QueueBytesMax => Current.WritesBehind?.QueueBytes ?? StagingBudget.StagedBytesMax;

    /// <inheritdoc cref="WritebackPacer.IsDiskLate"/>
    public bool IsDiskLate => _behind.IsDiskLate;

    /// <summary>
    /// The buffer that lets the acknowledged entries of an unfinished batch survive a process crash. Null if the write buffer is not
    /// file-backed, or the store's format version is too old.
    /// </summary>
    public OpenBatchBuffer? Note => stage.IsFileBacked && Level >= StoreLevels.OpenBatches ? _note : null;

    /// <summary>The files with unflushed data.</summary>
    public DirtyFiles Dirty { get; } = new();

    public DiskFullRetryWriter Writes { get; } = new();

    public StoreIdentity Store => identity;

    /// <summary>The maximum record size: half a journal file.</summary>
    public int RecordBytesMax => (int)Math.Min(ring.FileBytes / 2, int.MaxValue);

    /// <summary>
    /// Ensures space for a record, rolling the journal if necessary. Returns false without side effects if no next file is ready.
    /// </summary>
    public bool TryReserve(int recordBytes, JournalReserve reserve = JournalReserve.None)
    {
        bool hasRoom = Fits(recordBytes, reserve) || TryBeginNextFile(Level);
        Invariant.Holds(!hasRoom || Fits(recordBytes, reserve), "a record must fit into an empty journal file");
        return hasRoom;
    }

    /// <summary>
    /// Upgrades the on-disk format version by starting a new journal file. Returns false if no empty file is ready. The change is durable
    /// after the next flush.
    /// </summary>
    public bool TryRaise(FormatLevel level) => level <= Level || TryBeginNextFile(level);

    /// <summary>True if the record fits in the active file.</summary>
    public bool Fits(int recordBytes, JournalReserve reserve = JournalReserve.None) =>
        NextPosition + RecordFrame.PaddedBytes(recordBytes) + ReservedBytes(reserve) <= Current.File.Length;

    /// <summary>
    /// True if no next journal file is ready and <paramref name="queuedBytes"/> more would nearly fill the active file. Thread-safe.
    /// </summary>
    public bool IsJournalNearlyFull(long queuedBytes) =>
        !ring.IsNextReady
        && Current.End + queuedBytes + _reserveBytes > ring.FileBytes - (ring.FileBytes / HeadroomShareOfFile);

    /// <summary>
    /// Appends a journal record and returns its byte position. The caller must first ensure that it fits, and must call
    /// <see cref="WriteOut"/> before making it visible to readers.
    /// </summary>
    public int Append(ReadOnlySpan<byte> record) => Append(record[..RecordFrame.Bytes], record[RecordFrame.Bytes..]);

    /// <summary>Appends a record whose header and body are in separate buffers.</summary>
    public int Append(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> body)
    {
        int at = _next;
        int bytes = frame.Length + body.Length;
        if (bytes > JournalStage.StagedRecordBytesMax)
        {
            WriteLarge(frame, body);
            return at;
        }

        EnsureStageSpace(bytes);
        int padded = RecordFrame.PaddedBytes(bytes);
        Span<byte> record = stage.Place(at, padded);
        frame.CopyTo(record);
        body.CopyTo(record[frame.Length..]);
        record[bytes..].Clear();
        stage.Keep(at, padded); // In a file-backed buffer, the record now survives a process crash.
        _next += padded;
        return at;
    }

    /// <summary>Waits for writeback if the disk is lagging, and drains the write buffer if the record would not fit.</summary>
    public void EnsureStageSpace(int recordBytes)
    {
        Current.WritesBehind?.AwaitWindow(_next);

        // Leave one maximum-size record of the buffer unused. If a record is only partly copied to the journal file, its start must not be
        // overwritten, because recovery needs the whole record from the buffer.
        if (_next + RecordFrame.PaddedBytes(recordBytes) - Current.Written > JournalStage.StageBytes - JournalStage.StagedRecordBytesMax)
        {
            Current.Publish(_next);
            Current.DrainPages();
        }
    }

    /// <summary>Makes all appended records readable and safe from a process crash. Call before acknowledging them.</summary>
    public void WriteOut()
    {
        JournalFile current = Current;
        current.Publish(_next);
        if (!stage.IsFileBacked)
        {
            current.Drain();
            stage.Restart(_next);
        }
    }

    /// <summary>
    /// True if the buffered records can be written and flushed with a single io_uring submission. Requires the journal write lock.
    /// </summary>
    public bool CanWriteOutAndFlush
    {
        get
        {
            JournalFile current = Current;
            int staged = _next - current.Written;
            return staged > 0
                && !stage.IsFileBacked
                && current.File.LinksFlush
                && stage.Piece(current.Written, staged).Length >= staged
                && Dirty.Count == 1;
        }
    }

    /// <summary>
    /// Writes and flushes the buffered records. Requires <see cref="CanWriteOutAndFlush"/> and exclusive flush access. A failure is fatal.
    /// </summary>
    public void WriteOutAndFlush()
    {
        JournalFile current = Current;
        Dirty.Flush(current, stage.Piece(current.Written, _next - current.Written));
        stage.Restart(_next);
    }

    /// <summary>Stops copying buffered records to the journal file, so that the write buffer can be disposed.</summary>
    public void Close() => Volatile.Read(ref _current)?.Close();

    /// <summary>
    /// Encodes and appends a journal record for a metadata change, such as a topic deletion. The caller must first ensure that the record
    /// fits in the active file.
    /// </summary>
    public void AppendControl<TBody>(RecordKind kind, PartitionId partition, in TBody body)
        where TBody : struct, IRecordBody<TBody>
    {
        int bytes = RecordFrame.Bytes + body.Bytes;
        byte[] buffer = BytePool.Rent(bytes);
        Span<byte> record = buffer.AsSpan(0, bytes);
        body.Write(record[RecordFrame.Bytes..]);
        RecordFrame.Write(record, kind, partition, Current.Generation, FlushedTo, NextChecksumSeed);
        _ = Append(record);
        BytePool.Return(buffer);
    }

    /// <summary>
    /// Appends a record that states how far the journal has been flushed, if it fits in the active file. Recovery uses this position to
    /// distinguish corruption from a torn write.
    /// </summary>
    public void AppendFlushMark(RecordKind kind = RecordKind.FlushMark)
    {
        if (!Fits(RecordFrame.Bytes, kind == RecordKind.Closed ? JournalReserve.Publishing : JournalReserve.None))
        {
            return;
        }

        Span<byte> record = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(record, kind, default, Current.Generation, FlushedTo, NextChecksumSeed);
        _ = Append(record);
    }

    /// <summary>
    /// Makes <paramref name="file"/> the active journal file by writing its header and a snapshot of the store's metadata. The header
    /// records <paramref name="previous"/> as the final end of the preceding file.
    /// </summary>
    public void StartGeneration(IJournalFile file, Generation generation, JournalPosition previous, Generation oldestLive)
    {
        byte[] block = new byte[JournalFileHeader.Bytes];
        EntryTimestamp now = EntryTimestamp.From(time.GetUtcNow());
        new JournalFileHeader(identity, generation, file.Length, oldestLive, previous, now) { Level = Level }.Write(block);
        Writes.Write(file, 0, block);
        Volatile.Write(ref _walk, new Walk(generation, oldestLive, _walk.Oldest));

        var next = new JournalFile(file, generation, JournalFileHeader.Bytes, stage, Writes)
        {
            WritesBehind = WritesBehind && file.CanWriteBehind ? _behind : null,
            StartedAt = time.GetTimestamp(),
        };
        next.WritesBehind?.Follow(next);
        foreach (byte[] record in CheckpointWriter.Records(
            [.. checkpoint().Where(item => item.Since <= Level)], generation, FlushedTo, identity.Salt))
        {
            next.Append(record);
        }

        Dirty.Add(next);
        _next = next.End;
        stage.Restart(_next);
        Volatile.Write(ref _current, next);
    }

    /// <summary>
    /// Switches to the next journal file, which gets the format version <paramref name="level"/>. Returns false if no empty file is ready.
    /// </summary>
    private bool TryBeginNextFile(FormatLevel level)
    {
        if (ring.TakePrepared() is not { } next)
        {
            return false;
        }

        Volatile.Write(ref _level, level.Value);
        WriteOut();
        JournalFile full = Current;
        full.Drain();
        Anchor(full);
        StartGeneration(next, full.Generation.Next, full.EndPosition, oldestLive: ring.OldestFull?.Generation ?? full.Generation);
        full.MarkFull(time.GetTimestamp());
        ring.AddFull(full);
        events.Watched?.Raise(new EngineEvent.JournalRolled((long)Current.Generation.Value, next.Path));
        return true;
    }

    private static int FreeingReserveBytes(long fileBytes) =>
        (int)Math.Max(JournalFreeingReserveBytes, fileBytes / FreeingShareOfFile);

    /// <summary>Bytes at the end of the file that a record must leave free.</summary>
    private int ReservedBytes(JournalReserve reserve) => reserve switch
    {
        JournalReserve.Publishing => 0,
        JournalReserve.Freeing => _reserveBytes - _freeingReserveBytes,
        _ => _reserveBytes,
    };

    /// <summary>Writes a large record directly, bypassing the write buffer.</summary>
    private void WriteLarge(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> body)
    {
        WriteOut();
        Current.WritesBehind?.AwaitWindow(_next);
        Current.Append(frame, body);
        _next = Current.End;
        stage.Restart(_next);
    }

    /// <summary>
    /// Flushes the active journal file's header before the next file is started. Otherwise power loss could persist only the later header,
    /// and recovery would report a missing file.
    /// </summary>
    private void Anchor(JournalFile current)
    {
        if (FlushedTo.Generation < current.Generation)
        {
            Dirty.Flush(current);
        }
    }

    /// <summary>
    /// Tracks which journal files recovery would replay, by sequence number. <paramref name="Began"/> is the newest file.
    /// <paramref name="Oldest"/> is the oldest file needed according to the newest file's header, and <paramref name="OldestBefore"/>
    /// according to the preceding file's header.
    /// </summary>
    private sealed record Walk(Generation Began, Generation Oldest, Generation OldestBefore);
}

/// <summary>
/// Selects how much of the space reserved at the end of each journal file a record may use. The reserved space lets the store record
/// deletions on a full disk, which would otherwise deadlock.
/// </summary>
internal enum JournalReserve
{
    /// <summary>Ordinary records, which may not use the space set aside at the end of each journal file.</summary>
    None,

    /// <summary>Trims, deletions and merges of data files, which may use part of the journal file's reserved space.</summary>
    Freeing,

    /// <summary>Records that mark a journal file as archived. They free that file, so they may use all of the reserved space.</summary>
    Publishing,
}
