using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>Lets happen what befalls disks.</summary>
internal sealed class DiskFaults(ClusterWorld world, IReadOnlyDictionary<int, Machine> machines, Casualties casualties)
{
    /// <summary>Calls to the disk before the one that fails, at most.</summary>
    private const int CallsMax = 60;

    /// <summary>Bits that flip at a time, at most.</summary>
    private const int BitsMax = 3;

    /// <summary>
    /// Begins a fault of the disk of <paramref name="node"/>, which runs; <paramref name="later"/> takes what is to be done when it is
    /// over.
    /// </summary>
    public void Begin(Fault fault, int node, Action<Action> later)
    {
        Machine machine = machines[node];
        switch (fault.Kind)
        {
            case FaultKind.DiskFills:
                machine.Fill();
                later(machine.Heal);
                break;
            case FaultKind.FlushFails:
                machine.FailOnce(InjectedFault.FlushFailure, IoKind.Flush, fault.Dice % CallsMax);
                break;
            case FaultKind.WriteFails:
                machine.FailOnce(InjectedFault.InputOutput, IoKind.Write, fault.Dice % CallsMax);
                break;
            case FaultKind.BitFlips:
                // Some have nothing that is sealed.
                _ = FlipBits(fault, node) || world.Up.Keys.Order().Any(other => FlipBits(fault, other));
                break;
            case FaultKind.DiskLost when casualties.MayStrike(node):
                world.Crash(node, fault.Dice, isPowerCut: true);
                casualties.Strike(node);
                machine.ReplaceDisk();
                later(() => _ = world.StartAsync(node));
                break;
            default:
                world.Note("that would be more than is promised to be survived");
                break;
        }
    }

    private bool FlipBits(Fault fault, int node)
    {
        BitFlip flip = new(new Random(fault.Dice));
        int flipped = 0;
        while (flipped < BitsMax && casualties.MayStrike(node) && flip.TryStrike(world.Up[node]) is { } place)
        {
            flipped++;
            world.Note($"a bit of node {node} flips: {place}");
            casualties.Strike(node);
            machines[node].IsDamaged = true;
        }

        return flipped > 0;
    }
}
