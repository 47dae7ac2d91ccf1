using System.Globalization;

namespace Walrus.Simulation.Cluster;

/// <summary>A fault that is planned before the run.</summary>
/// <param name="Number">Its position in the plan, from 1. It stays the same when the plan is shrunk.</param>
/// <param name="At">Its start, measured from the start of the clients.</param>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Aim">The target.</param>
/// <param name="Other">The second node of a fault between two nodes.</param>
/// <param name="Lasts">The time until the node restarts or the network heals.</param>
/// <param name="Dice">A random number for the fault's details.</param>
internal sealed record Fault(int Number, TimeSpan At, FaultKind Kind, Aim Aim, Aim Other, TimeSpan Lasts, int Dice)
{
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"#{Number} at {At.TotalMilliseconds:F0} ms: {Kind} of "
            + $"{Aim}{(Kind is FaultKind.OneWay or FaultKind.CutPair ? $" and {Other}" : "")} for {Lasts.TotalMilliseconds:F0} ms");
}
