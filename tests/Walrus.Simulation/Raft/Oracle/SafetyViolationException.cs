namespace Walrus.Simulation.Raft;

/// <summary>The cluster violated a safety property.</summary>
/// <param name="property">The property's name, as in figure 3 of the Raft paper if it is listed there.</param>
/// <param name="details">The nodes and entries involved.</param>
internal sealed class SafetyViolationException(string property, string details) : Exception($"{property}: {details}")
{
    public string Property { get; } = property;
}
