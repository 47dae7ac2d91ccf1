using Walrus.Storage.Files;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>The state that outlives a node's incarnation: its disk, and the facts about that disk.</summary>
/// <param name="number">The node's ID.</param>
/// <param name="canFail">Whether the disk can fail. Calls to such a disk are counted.</param>
internal sealed class Machine(int number, bool canFail)
{
    private static readonly FaultPlan Full = new(
        InjectedFault.DiskFull,
        1,
        Persistent: true,
        static call => call.Kind != IoKind.Write || !call.Path.Replace('\\', '/').Contains("/journal/", StringComparison.Ordinal));

    private FlushTap? _tap;
    private FaultFileSystem? _faults;
    private bool _hasFailed;

    public int Number => number;

    public SimFileSystem Disk { get; set; } = new();

    /// <summary>The least time that a round of the engine's threads takes.</summary>
    public TimeSpan DiskDelay { get; set; }

    public int Life { get; set; }

    public int PowerCuts { get; set; }

    /// <summary>The number of disks that the machine has lost.</summary>
    public int DisksLost { get; private set; }

    /// <summary>The number that the cluster has registered for this store, or null until it is admitted.</summary>
    public long? StoreNumber { get; set; } = 0;

    /// <summary>True while the node is starting.</summary>
    public bool IsStarting { get; set; }

    /// <summary>Whether a bit on the disk has flipped. A new disk resets it.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether the disk has no space for new files. Writes to existing journal files still succeed.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Whether this incarnation has had a disk fault that may stop the node.</summary>
    public bool HasTrouble => IsDamaged || IsFull || _hasFailed || _faults is { Failed.Count: > 0 };

    /// <summary>Returns the disk for a new incarnation.</summary>
    public IFileSystem Mount()
    {
        _faults = canFail ? new FaultFileSystem(Disk) : null;
        _hasFailed = false;
        if (IsFull)
        {
            Fail(Full);
        }

        return _tap = new FlushTap(_faults is null ? Disk : _faults);
    }

    public void BeforeFlush(int flushes, Action? then) => _tap?.Before(flushes, then);

    /// <summary>Fails one call to the disk, after this many others.</summary>
    public void FailOnce(InjectedFault fault, IoKind kind, int calls) =>
        Fail(new FaultPlan(fault, (_faults?.CallCount ?? 0) + 1 + calls, Persistent: false, call => call.Kind == kind));

    public void Fill()
    {
        IsFull = true;
        Fail(Full);
    }

    /// <summary>Frees the disk's space, and ends its faults.</summary>
    public void Heal()
    {
        IsFull = false;
        _faults?.Heal();
    }

    /// <summary>Replaces the disk with an empty one.</summary>
    public void ReplaceDisk()
    {
        Disk = new SimFileSystem();
        DisksLost++;
        StoreNumber = null;
        IsDamaged = false;
    }

    /// <summary>A new plan clears the list of failed calls, so this first records whether there were any.</summary>
    private void Fail(FaultPlan plan)
    {
        _hasFailed |= _faults is { Failed.Count: > 0 };
        _faults?.Fail(plan);
    }
}
