using System.Collections.Concurrent;
using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Schedules replication messages with one lazily started loop per peer. Segments send one message each, round-robin, so that none starves.
/// Messages are built just before sending, which limits memory. Thread-safe.
/// </summary>
internal sealed class PeerSenders(PeerNetwork network, ReplicationLog log, CancellationToken stop)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<NodeId, Schedule> _schedules = [];
    private readonly List<Task> _loops = [];

    /// <summary>True if the connection that carries replication traffic to <paramref name="peer"/> is open.</summary>
    public bool IsConnected(NodeId peer) => network.Find(peer)?.IsConnected(ClusterChannels.Replication.Lane) ?? false;

    /// <summary>Schedules <paramref name="item"/> for sending, unless it is already scheduled.</summary>
    public void Call(NodeId peer, Sendable item)
    {
        if (item.TryMark())
        {
            ScheduleOf(peer).Add(item);
        }
    }

    /// <summary>
    /// Defers <paramref name="item"/> until the next write to the peer, so that it causes no extra system call or thread wake-up. Returns
    /// true if the item was not already deferred. In that case, the caller must ensure that <see cref="SendDeferred"/> is called soon.
    /// </summary>
    public bool TryDefer(NodeId peer, Sendable item)
    {
        bool isNew = !item.ExchangeDeferred(true);
        if (isNew)
        {
            ScheduleOf(peer).Deferred.Enqueue(item);
        }

        return isNew;
    }

    /// <summary>Schedules the deferred items that have not been sent together with another message yet.</summary>
    public void SendDeferred()
    {
        lock (_gate)
        {
            foreach (Schedule schedule in _schedules.Values)
            {
                schedule.ReleaseDeferred();
            }
        }
    }

    /// <summary>Sends a best-effort message without waiting.</summary>
    public void TrySend(NodeId peer, MessageKind kind, PeerPayload payload) =>
        network.Find(peer)?.TrySend(ClusterChannels.Replication, kind, payload);

    /// <summary>Waits for all loops to exit. Cancel the stop token first.</summary>
    public Task EndAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_loops);
        }
    }

    private Schedule ScheduleOf(NodeId peer)
    {
        lock (_gate)
        {
            return _schedules.TryGetValue(peer, out Schedule? schedule) ? schedule : Start(peer);
        }
    }

    /// <summary>Starts the send loop for a peer. This is a separate method so that the caller's fast path allocates no closure.</summary>
    private Schedule Start(NodeId peer)
    {
        Schedule schedule = new();
        _schedules.Add(peer, schedule);
        _loops.Add(BackgroundWork.Start(() => RunAsync(peer, schedule), CancellationToken.None));
        return schedule;
    }

    private async Task RunAsync(NodeId peer, Schedule schedule)
    {
        try
        {
            using CancellationTokenRegistration stopping = schedule.Added.RaiseOn(stop);
            while (!stop.IsCancellationRequested)
            {
                if (schedule.Turns.IsEmpty)
                {
                    await schedule.Added.WaitAsync();
                    continue;
                }

                schedule.ReleaseDeferred();
                while (schedule.Turns.TryDequeue(out Sendable? item))
                {
                    item.Unmark();
                    await TakeTurnAsync(peer, item);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The host is stopping.
        }
    }

    private async ValueTask TakeTurnAsync(NodeId peer, Sendable item)
    {
        try
        {
            if (network.Find(peer) is not { } link)
            {
                item.OnNoLink();
            }
            else if (await item.SendAsync(link, stop))
            {
                Call(peer, item);
            }
        }
        catch (Exception defect) when (defect is not OperationCanceledException)
        {
            log.SendingFailed(peer, defect);
        }
    }

    private sealed class Schedule
    {
        public ConcurrentQueue<Sendable> Turns { get; } = new();

        public WakeSignal Added { get; } = new();

        public ConcurrentQueue<Sendable> Deferred { get; } = new();

        public void Add(Sendable item)
        {
            Turns.Enqueue(item);
            Added.Raise();
        }

        public void ReleaseDeferred()
        {
            while (Deferred.TryDequeue(out Sendable? item))
            {
                _ = item.ExchangeDeferred(false);
                if (item.TryMark())
                {
                    Add(item);
                }
            }
        }
    }
}
