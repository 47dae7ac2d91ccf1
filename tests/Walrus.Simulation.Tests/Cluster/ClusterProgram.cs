using Walrus.Simulation.Cluster;
using Walrus.Testing.Programs;

namespace Walrus.Simulation.Tests.Cluster;

/// <summary>The simulation as the program that it is: it needs a process of its own.</summary>
internal static class ClusterProgram
{
    public static string Path => BuiltProgram.PathOf("tests/Walrus.Simulation", "Walrus.Simulation.dll");

    public static ClusterFleet Fleet() => new(Path);
}
