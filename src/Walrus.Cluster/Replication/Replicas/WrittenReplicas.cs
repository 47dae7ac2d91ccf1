using System.Collections.Concurrent;

namespace Walrus.Cluster.Replication;

/// <summary>The replicas that were written since the last look, so that periodic work does not visit the idle ones. Thread-safe.</summary>
internal sealed class WrittenReplicas
{
    private readonly ConcurrentQueue<LocalReplica> _queue = new();

    /// <summary>Only <see cref="LocalReplica.NoteWritten"/> calls this, which adds a replica once.</summary>
    public void Add(LocalReplica replica) => _queue.Enqueue(replica);

    public List<LocalReplica> TakeAll()
    {
        List<LocalReplica> taken = [];
        for (int left = _queue.Count; left > 0 && _queue.TryDequeue(out LocalReplica? replica); left--)
        {
            replica.ClearWritten();
            taken.Add(replica);
        }

        return taken;
    }
}
