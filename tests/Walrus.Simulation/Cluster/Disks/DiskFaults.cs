using Walrus.Testing.Faults;

namespace Walrus.Simulation.Cluster;

/// <summary>Injects disk faults.</summary>
internal sealed class DiskFaults(ClusterWorld world, IReadOnlyDictionary<int, Machine> machines, Casualties casualties)
{
    /// <summary>The maximum number of disk calls before the one that fails.</summary>
    private const int CallsMax = 60;

    /// <summary>The maximum number of bits that one fault flips.</summary>
    private const int BitsMax = 3;

    /// <summary>
    /// Starts a disk fault on the running <paramref name="node"/>. Passes the action that ends the fault to <paramref name="later"/>.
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
                // Some nodes have no suitable replica.
                _ = FlipBits(fault, node) || world.Up.Keys.Order().Any(other => FlipBits(fault, other));
                break;
            case FaultKind.DiskLost when casualties.MayStrike(node):
                world.Crash(node, fault.Dice, isPowerCut: true);
                casualties.Strike(node);
                machine.ReplaceDisk();
                later(() => _ = world.StartAsync(node));
                break;
            default:
                world.Note("skipped the fault, because the cluster is not guaranteed to survive it");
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
