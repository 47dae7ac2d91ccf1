using System.Buffers;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;
using Walrus.Storage.Telemetry;

namespace Walrus.Storage.Journal;

/// <summary>
/// Puts records at the end of the journal and goes on to the next file of the ring when one is full. Only the holder of the committer's
/// role calls it; <see cref="End"/> may be read by any thread.
/// </summary>
/// <remarks>
/// Each generation begins with a checkpoint of all that is not entries, so that any older file can go once its entries are packed. The
/// last bytes of every file are kept for records that make room (pack publications): without them a full ring could never be emptied.
/// Records are built in the <see cref="JournalStage"/> and go to the file many at a time: measured, a system call for each small record costs
/// more than the copy. A record above its bound goes to the file by itself.
/// </remarks>
internal sealed class JournalWriter(
    StoreIdentity identity, JournalRing ring, JournalStage stage, Func<IEnumerable<CheckpointItem>> checkpoint, TimeProvider time, EngineEvents events)
{
    private readonly BehindWriter _behind = new(time);
    private readonly OpenBatchNote _note = new(stage);
    private readonly int _reserveBytes = ReserveBytes(ring.FilesEverMax, ring.FileBytes);
    private readonly int _freeingReserveBytes = FreeingReserveBytes(ring.FileBytes);
    private int _next;
    private ulong _flushedTo;
    private JournalFile? _current;
    private Walk _walk = new(default, default, default);
    private int _level;

    /// <summary>The file that takes records now.</summary>
    public JournalFile Current => _current ?? throw new InvalidOperationException("The journal has no current file before the first generation.");

    /// <summary>Past the last record that the kernel has.</summary>
    public JournalPosition End => Volatile.Read(ref _current)?.EndPosition ?? default;

    /// <summary>How far the journal is known to be durable: goes into every record. Set after each flush; never decreases.</summary>
    public JournalPosition FlushedTo
    {
        get => JournalPosition.FromPacked(Volatile.Read(ref _flushedTo));
        set => Volatile.Write(ref _flushedTo, value.Packed);
    }

    /// <summary>
    /// The oldest generation that an opening after a power cut may walk: what the newest header says that is known to be durable. The bytes of a kept file must
    /// stay as they are until then.
    /// </summary>
    public Generation OldestWalked => Volatile.Read(ref _walk) is var walk && FlushedTo.Generation >= walk.Began ? walk.Oldest : walk.OldestBefore;

    /// <summary>What the journal may hold. Set before the first generation; <see cref="TryRaise"/> changes it.</summary>
    public FormatLevel Level
    {
        get => new(Volatile.Read(ref _level));
        init => _level = value.Value;
    }

    /// <summary>What the frame checksum of the next record starts from.</summary>
    public FrameSalt SaltHere => identity.Salt.At(_next);

    /// <summary>True when the current file is so full that the next should be got ready.</summary>
    public bool IsNextWanted => Current.End > NextWantedFrom;

    /// <summary>Where in a file <see cref="IsNextWanted"/> becomes true.</summary>
    public long NextWantedFrom => ring.FileBytes / 4;

    /// <summary>Where the next record of the current file begins. For the committer's role only.</summary>
    public int NextPosition => _next;

    /// <summary>Bytes that each file of a ring of so many keeps for records that make room.</summary>
    public static int ReserveBytes(int filesMax, long fileBytes) =>
        (RecordFrame.PaddedBytes(RecordFrame.Bytes + PackPublishedBody.FixedBytes) * (filesMax + 2)) + RecordFrame.PaddedBytes(RecordFrame.Bytes) + FreeingReserveBytes(fileBytes);

    /// <summary>False where a flush follows each append: then nothing else is to write to the disk.</summary>
    public bool WritesBehind { get; init; }

    /// <summary>Bytes of entries that may be written and not durable before appends wait. They follow the disk's rate where that is known.</summary>
    public long UnflushedBytesMax => Current.WritesBehind?.UnflushedBytesMax ?? UnpacedBytesMax;

    /// <summary>That bound where the disk's rate is not known.</summary>
    public long UnpacedBytesMax { get; init; } = Limits.UnflushedBytesMax;

    /// <summary>Bytes that may wait for the committer before a server stops taking appends. A flush waits behind them, so they follow the disk's rate.</summary>
    public long QueueBytesMax => Current.WritesBehind?.QueueBytes ?? Limits.StagedBytesMax;

    /// <inheritdoc cref="BehindWriter.IsDiskLate"/>
    public bool IsDiskLate => _behind.IsDiskLate;

    /// <summary>Where an open batch is kept; null when the stage does not survive a killed process, or the store's level does not allow one.</summary>
    public OpenBatchNote? Note => stage.IsKept && Level >= StoreLevels.OpenBatches ? _note : null;

    /// <summary>The files that it has written to since their last flush.</summary>
    public DirtyFiles Dirty { get; } = new();

    /// <summary>How it writes.</summary>
    public PatientWrites Writes { get; } = new();

    /// <summary>The store that it writes for.</summary>
    public StoreIdentity Store => identity;

    /// <summary>The most bytes that one record may have, given the ring's file size: half a file, the rest being checkpoint and reserve.</summary>
    public int RecordBytesMax => (int)Math.Min(ring.FileBytes / 2, int.MaxValue);

    /// <summary>
    /// Makes sure that a record of <paramref name="recordBytes"/> fits into the current file, going to the next one if need be.
    /// False when it does not fit and no next file is ready: nothing has changed then, ask again when the ring has one.
    /// </summary>
    public bool TryReserve(int recordBytes, JournalReserve reserve = JournalReserve.None)
    {
        bool hasRoom = Fits(recordBytes, reserve) || TryBeginNextFile(Level);
        Invariant.Holds(!hasRoom || Fits(recordBytes, reserve), "a record fits into an empty journal file");
        return hasRoom;
    }

    /// <summary>
    /// Goes on in the next file, whose header says the higher level; false when none is ready. In force with the first record behind it: what is durable of
    /// those makes the header durable, too.
    /// </summary>
    public bool TryRaise(FormatLevel level) => level <= Level || TryBeginNextFile(level);

    /// <summary>True when the record fits where <see cref="TryReserve"/> would not have to change files.</summary>
    public bool Fits(int recordBytes, JournalReserve reserve = JournalReserve.None) =>
        NextPosition + RecordFrame.PaddedBytes(recordBytes) + KeptFrom(reserve) <= Current.File.Length;

    /// <summary>True when no next file is ready, and <paramref name="queuedBytes"/> more would reach the current one's headroom. Any thread.</summary>
    public bool IsRingShort(long queuedBytes) =>
        !ring.IsNextReady && Current.End + queuedBytes + _reserveBytes > ring.FileBytes - (ring.FileBytes / Limits.JournalHeadroomShareOfFile);

    /// <summary>Takes a finished record that was reserved; others may be told of it after <see cref="WriteOut"/>.</summary>
    /// <returns>Where the record begins in the current file.</returns>
    public int Append(ReadOnlySpan<byte> record) => Append(record[..RecordFrame.Bytes], record[RecordFrame.Bytes..]);

    /// <summary>The same for a record whose body lies elsewhere than behind its frame.</summary>
    public int Append(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> body)
    {
        int at = _next;
        int bytes = frame.Length + body.Length;
        if (bytes > Limits.JournalStagedRecordBytesMax)
        {
            WriteLarge(frame, body);
            return at;
        }

        MakeStageRoom(bytes);
        int padded = RecordFrame.PaddedBytes(bytes);
        Span<byte> record = stage.Place(at, padded);
        frame.CopyTo(record);
        body.CopyTo(record[frame.Length..]);
        record[bytes..].Clear();
        stage.Keep(at, padded); // When the stage is kept, a killed process loses nothing of the record from here on.
        _next += padded;
        return at;
    }

    /// <summary>
    /// Waits for the disk if it is too far behind, and drains the stage if a record of at most <see cref="Limits.JournalStagedRecordBytesMax"/> bytes would not
    /// fit into it now.
    /// </summary>
    public void MakeStageRoom(int recordBytes)
    {
        Current.WritesBehind?.AwaitWindow(_next);

        // A drain may have ended in the middle of a record. Recovery needs that one whole from the stage, so its drained beginning is not overwritten.
        if (_next + RecordFrame.PaddedBytes(recordBytes) - Current.Written > Limits.JournalStageBytes - Limits.JournalStagedRecordBytesMax)
        {
            Current.Publish(_next);
            Current.DrainPages();
        }
    }

    /// <summary>
    /// Everything so far is safe against a killed process, in a kept stage or in the file, and may be read. Call before acknowledging or publishing it.
    /// </summary>
    public void WriteOut()
    {
        JournalFile current = Current;
        current.Publish(_next);
        if (!stage.IsKept)
        {
            current.Drain();
            stage.Restart(_next);
        }
    }

    /// <summary>
    /// Whether <see cref="WriteOut"/> and <see cref="DirtyFiles.FlushAll"/> would be one step: there is something to write, the backend links the two, and only
    /// the current file needs a flush. Under the committer's role, which alone could make it false again.
    /// </summary>
    public bool CanWriteOutAndFlush
    {
        get
        {
            JournalFile current = Current;
            int staged = _next - current.Written;
            return staged > 0 && !stage.IsKept && current.File.LinksFlush && stage.Piece(current.Written, staged).Length >= staged && Dirty.Count == 1;
        }
    }

    /// <summary>
    /// Hands all staged records to the kernel and makes the journal durable in one step; only where <see cref="CanWriteOutAndFlush"/> says so.
    /// In the flusher's turn.
    /// </summary>
    /// <exception cref="StorageException">Final.</exception>
    public void WriteOutAndFlush()
    {
        JournalFile current = Current;
        Dirty.Flush(current, stage.Piece(current.Written, _next - current.Written));
        stage.Restart(_next);
    }

    /// <summary>Nothing is drained any more: the stage's memory may go. Of a failed engine, whose last records recovery finds in it.</summary>
    public void Close() => Volatile.Read(ref _current)?.Close();

    /// <summary>Builds and writes a control record: frame and body. It must have been reserved.</summary>
    public void AppendControl<TBody>(RecordKind kind, PartitionId partition, in TBody body)
        where TBody : struct, IRecordBody<TBody>
    {
        int bytes = RecordFrame.Bytes + body.Bytes;
        byte[] buffer = ArrayPool<byte>.Shared.Rent(bytes);
        Span<byte> record = buffer.AsSpan(0, bytes);
        body.Write(record[RecordFrame.Bytes..]);
        RecordFrame.Write(record, kind, partition, Current.Generation, FlushedTo, SaltHere);
        _ = Append(record);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Says in the journal how far it is durable, where there is room: evidence for recovery that what lies before was acknowledged.</summary>
    public void AppendFlushMark(RecordKind kind = RecordKind.FlushMark)
    {
        if (!Fits(RecordFrame.Bytes, kind == RecordKind.Closed ? JournalReserve.Publishing : JournalReserve.None))
        {
            return;
        }

        Span<byte> record = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(record, kind, default, Current.Generation, FlushedTo, SaltHere);
        _ = Append(record);
    }

    /// <summary>
    /// Makes <paramref name="file"/> the current one: header, then the checkpoint. <paramref name="previous"/> is where the journal ended
    /// before it; what lies beyond that place in the older file is cut off for ever by this header.
    /// </summary>
    public void StartGeneration(IJournalFile file, Generation generation, JournalPosition previous, Generation oldestLive)
    {
        byte[] block = new byte[JournalFileHeader.Bytes];
        EntryTimestamp now = EntryTimestamp.From(time.GetUtcNow());
        new JournalFileHeader(identity, generation, file.Length, oldestLive, previous, now) { Level = Level }.Write(block);
        Writes.Write(file, 0, block);
        Volatile.Write(ref _walk, new Walk(generation, oldestLive, _walk.Oldest));

        var next = new JournalFile(file, generation, JournalFileHeader.Bytes, stage, Writes) { WritesBehind = WritesBehind && file.CanWriteBehind ? _behind : null };
        next.WritesBehind?.Follow(next);
        foreach (byte[] record in CheckpointWriter.Records([.. checkpoint().Where(item => item.Since <= Level)], generation, FlushedTo, identity.Salt))
        {
            next.Append(record);
        }

        Dirty.Add(next);
        _next = next.End;
        stage.Restart(_next);
        Volatile.Write(ref _current, next);
    }

    /// <summary>The current file is full, or may not hold what comes: begins the next generation at <paramref name="level"/>, if a file is ready.</summary>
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
        ring.AddFull(full);
        events.Watched?.Raise(new EngineEvent.JournalRolled((long)Current.Generation.Value, next.Path));
        return true;
    }

    private static int FreeingReserveBytes(long fileBytes) => (int)Math.Max(Limits.JournalFreeingReserveBytes, fileBytes / Limits.JournalFreeingShareOfFile);

    /// <summary>Bytes at the end of the file that a record must leave free.</summary>
    private int KeptFrom(JournalReserve reserve) => reserve switch
    {
        JournalReserve.Publishing => 0,
        JournalReserve.Freeing => _reserveBytes - _freeingReserveBytes,
        _ => _reserveBytes,
    };

    /// <summary>A record above the stage's bound goes to the file by itself.</summary>
    private void WriteLarge(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> body)
    {
        WriteOut();
        Current.WritesBehind?.AwaitWindow(_next);
        Current.Append(frame, body);
        _next = Current.End;
        stage.Restart(_next);
    }

    /// <summary>
    /// A generation begins only once the one before it is on disk with its header and checkpoint: were two of them unflushed, a power cut could keep the second
    /// header and lose the first, and recovery would miss a file although nothing was damaged. Mostly done long before.
    /// </summary>
    private void Anchor(JournalFile current)
    {
        if (FlushedTo.Generation < current.Generation)
        {
            Dirty.Flush(current);
        }
    }

    /// <summary>How far back the newest headers lead: that of the generation that <paramref name="Began"/> last, and the one before.</summary>
    private sealed record Walk(Generation Began, Generation Oldest, Generation OldestBefore);
}

/// <summary>Which part of a journal file's reserve a record may use. Without one, a full disk and a full ring would block each other for ever.</summary>
internal enum JournalReserve
{
    /// <summary>None of it: what takes room.</summary>
    None,

    /// <summary>All but what publications need: what lets space on the disk be freed (trims, deletions, replaced packs).</summary>
    Freeing,

    /// <summary>All of it: what makes room in the ring.</summary>
    Publishing,
}
