namespace Walrus.Simulation.Cluster;

/// <summary>The Kafka clients of a seed.</summary>
internal interface IKafkaWorkload
{
    void Start();

    /// <summary>Makes the final checks, after the faults have ended.</summary>
    Task StopAsync();
}
