using System.Diagnostics.CodeAnalysis;
using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>
/// A disk that keeps flushed data. In a crash, only a prefix of the unflushed writes survives, and the last of them may have only some of
/// its entries. On a full disk, a write throws <see cref="DiskFullException"/>, possibly after storing some entries.
/// </summary>
internal sealed class SimDisk : ILogReader
{
    private readonly List<DiskWrite> _unflushed = [];
    private DiskState _written = new();
    private DiskState _durable = new();
    private byte[] _staging = [];
    private Snapshot? _staged;
    private int _room = int.MaxValue;

    /// <summary>An injected bug: the disk does not store votes.</summary>
    public bool DropsVotes { get; init; }

    public LogPosition Base => _written.Base;

    public LogIndex Last => _written.Last;

    public Snapshot? Snapshot => _written.Snapshot;

    public byte[] SnapshotBytes => _written.SnapshotBytes;

    /// <summary>The state including unflushed writes.</summary>
    public DiskState Written => _written;

    /// <summary>The state that survives any crash.</summary>
    public DiskState Durable => _durable;

    /// <summary>True if no write fits.</summary>
    public bool IsFull => _room == 0;

    /// <summary>True when it is full or about to be.</summary>
    public bool IsFilling => _room != int.MaxValue;

    /// <summary>
    /// Returns a corrupt copy of this disk. It has no log or a prefix of the durable log, and possibly the term and the vote. This disk
    /// stays unchanged, because the oracles compare the node's earlier votes and acknowledgements with it.
    /// </summary>
    public SimDisk Damaged(SimRandom random)
    {
        SimDisk left = new() { DropsVotes = DropsVotes };
        bool hasHardState = random.Chance(500);
        if (random.Chance(500))
        {
            left._durable = _durable.Copy();
            LogIndex kept = LogIndex.Max(_durable.Base.Index, _durable.Snapshot?.Position.Index ?? LogIndex.Zero);
            left._durable.Truncate(new LogIndex(random.Between((int)kept.Value, (int)_durable.Last.Value)).Next);
        }

        left._durable.SetHardState(hasHardState ? _durable.HardState with { Committed = LogIndex.Zero } : default);
        left._written = left._durable.Copy();
        return left;
    }

    /// <summary>Limits the free space to this many entries or other writes.</summary>
    public void FillUp(int room) => _room = room;

    /// <summary>Removes the limit on the free space.</summary>
    public void MakeRoom() => _room = int.MaxValue;

    public void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into)
    {
        if (through > Last)
        {
            throw new SafetyViolationException("Durable log", $"entries {from}..{through} are read as durable, but the log ends at {Last}");
        }

        for (LogIndex index = from; index <= through; index = index.Next)
        {
            LogEntry entry = _written.At(index);
            into.Add(entry);
            bytesMax -= entry.Bytes;
            if (bytesMax <= 0)
            {
                return;
            }
        }
    }

    public int ReadSnapshot(Snapshot snapshot, long position, Span<byte> into)
    {
        if (snapshot != _written.Snapshot)
        {
            return 0;
        }

        ReadOnlySpan<byte> bytes = _written.SnapshotBytes.AsSpan((int)position);
        int count = Math.Min(bytes.Length, into.Length);
        bytes[..count].CopyTo(into);
        return count;
    }

    /// <summary>
    /// Writes the hard state and the entries of <paramref name="ready"/>, in either order. They are durable after the next
    /// <see cref="Flush"/>.
    /// </summary>
    /// <exception cref="DiskFullException">The disk is full. At most a prefix is written.</exception>
    public void Write(Ready ready, bool hardStateFirst)
    {
        LogEntry[] entries = [.. ready.Entries];
        if (!hardStateFirst && entries.Length > 0)
        {
            Add(new DiskWrite.Entries(entries));
        }

        if (ready.HardState is { } hard)
        {
            Add(new DiskWrite.Hard(DropsVotes ? hard with { Vote = NodeId.None } : hard));
        }

        if (hardStateFirst && entries.Length > 0)
        {
            Add(new DiskWrite.Entries(entries));
        }

        foreach (SnapshotWrite write in ready.SnapshotWrites)
        {
            Stage(write);
        }
    }

    /// <summary>Returns the received bytes of <paramref name="snapshot"/>, or null if they do not match its checksum.</summary>
    public byte[]? Received(Snapshot snapshot) =>
        _staged == snapshot && _staging.Length == snapshot.Bytes && Crc32C.Compute(_staging) == snapshot.Checksum ? _staging : null;

    /// <summary>Returns the received bytes without verifying the checksum.</summary>
    public byte[]? ReceivedUnchecked(Snapshot snapshot) => _staged == snapshot && _staging.Length == snapshot.Bytes ? _staging : null;

    /// <summary>Flips a bit of the received snapshot.</summary>
    public void DamageReceived(SimRandom random)
    {
        if (_staging.Length > 0)
        {
            _staging = [.. _staging];
            _staging[random.Below(_staging.Length)] ^= 1;
        }
    }

    /// <summary>Durably replaces the log with a received snapshot.</summary>
    public void Install(Snapshot snapshot, byte[] bytes)
    {
        Add(new DiskWrite.Installed(snapshot, bytes));
        Flush();
        ForgetReceived();
    }

    /// <summary>
    /// Stores a snapshot of the node's own state machine. A crash that loses it also loses the compaction that depends on it.
    /// </summary>
    public void Keep(Snapshot snapshot, byte[] bytes) => Add(new DiskWrite.Taken(snapshot, bytes));

    public void Compact(LogIndex through) => Add(new DiskWrite.Compacted(through));

    public void Flush()
    {
        foreach (DiskWrite write in _unflushed)
        {
            write.ApplyTo(_durable);
        }

        _unflushed.Clear();
    }

    /// <summary>Simulates a failed flush: the pages are marked clean, but never reach the disk.</summary>
    public void Lose()
    {
        if (_unflushed.Count > 0)
        {
            _unflushed.RemoveAt(_unflushed.Count - 1);
        }
    }

    /// <summary>Simulates a power failure. A random prefix of the unflushed writes survives.</summary>
    public void Crash(SimRandom random)
    {
        int survive = random.Below(_unflushed.Count + 1);
        for (int i = 0; i < survive; i++)
        {
            _unflushed[i].ApplyTo(_durable);
        }

        if (survive < _unflushed.Count && _unflushed[survive] is DiskWrite.Entries torn)
        {
            _durable.Append(torn.Items, random.Below(torn.Items.Length));
        }

        _unflushed.Clear();
        _written = _durable.Copy();
        ForgetReceived();
    }

    private void Add(DiskWrite write)
    {
        if (write.Size > _room)
        {
            AddBeginning(write);
        }

        Take(write.Size);
        write.ApplyTo(_written);
        _unflushed.Add(write);
    }

    [DoesNotReturn]
    private void AddBeginning(DiskWrite write)
    {
        int room = _room;
        if (write is DiskWrite.Entries entries && room > 0)
        {
            Add(new DiskWrite.Entries(entries.Items[..room]));
        }

        _room = 0;
        throw new DiskFullException($"{write}, {room} of {write.Size} written");
    }

    private void Take(int size) => _room = IsFilling ? _room - size : _room;

    private void Stage(SnapshotWrite write)
    {
        if (write.Position == 0)
        {
            _staged = write.Snapshot;
            _staging = [];
        }

        if (_staged != write.Snapshot || write.Position != _staging.Length)
        {
            throw new SafetyViolationException("Snapshot pieces", $"a chunk at {write.Position} follows {_staging.Length} bytes");
        }

        if (IsFull)
        {
            throw new DiskFullException($"a chunk of {write.Snapshot} at {write.Position}");
        }

        Take(1);
        _staging = [.. _staging, .. write.Data.Span];
    }

    private void ForgetReceived()
    {
        _staging = [];
        _staged = null;
    }
}
