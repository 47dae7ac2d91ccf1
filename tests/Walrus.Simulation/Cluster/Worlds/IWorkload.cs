namespace Walrus.Simulation.Cluster;

/// <summary>The clients of one feature.</summary>
internal interface IWorkload
{
    void Start();

    /// <summary>Runs the final checks, after the faults have ended.</summary>
    Task StopAsync();
}
