namespace Walrus.Simulation.Cluster;

/// <summary>The simulation does not finish, because of a deadlock or a livelock.</summary>
internal sealed class SimulationStuckException(string message) : Exception(message);
