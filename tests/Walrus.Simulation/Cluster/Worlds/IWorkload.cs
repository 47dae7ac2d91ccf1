namespace Walrus.Simulation.Cluster;

/// <summary>The clients of one feature.</summary>
internal interface IWorkload
{
    void Start();

    /// <summary>Makes the final checks, after the faults have ended.</summary>
    Task StopAsync();
}
