using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>An injected bug in the core's rules or in its host.</summary>
/// <param name="Name">The bug's name.</param>
/// <param name="Rules">The core's rules, which may have the bug.</param>
/// <param name="Faults">The bug of the host, if any.</param>
internal sealed record Mutation(string Name, SafetyRules Rules, HostFaults Faults)
{
    /// <summary>No injected bug.</summary>
    public static Mutation None { get; } = new("none", SafetyRules.Standard, HostFaults.None);

    public override string ToString() => Name;
}
