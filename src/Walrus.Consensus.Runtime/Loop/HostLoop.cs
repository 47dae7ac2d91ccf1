using System.Collections.Immutable;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// The Raft event loop. Feeds inputs to the Raft core and processes one batch of its output (<see cref="Ready"/>) at a time. Inputs that
/// arrive meanwhile go into the next batch. Stops when the inbox closes or on the first failure.
/// </summary>
internal sealed class HostLoop(HostContext context, RaftNode core, Action roleChanged)
{
    /// <summary>
    /// Maximum Raft ticks that one loop iteration processes. The excess after a process pause is dropped, so that the pause does not
    /// trigger an election before queued heartbeats are handled.
    /// </summary>
    public const int TicksAtOnceMax = 2;

    /// <summary>Maximum messages and requests that one iteration of the Raft loop handles. Their writes share one disk flush.</summary>
    public const int InputsAtOnceMax = 8_192;

    private readonly PendingRequests _requests = new(context, core);
    private readonly Snapshotter _snapshots = new(context, core);
    private int _skippedTicks;

    /// <summary>Runs until the inbox closes. Returns the exception that stopped the loop, or null. Never throws.</summary>
    public async Task<Exception?> RunAsync()
    {
        Exception? cause = null;
        try
        {
            while (!context.Inbox.IsClosed)
            {
                bool hasInputs = TakeInputs();
                bool hasWork = core.TryTakeReady(out Ready? ready);
                if (hasWork)
                {
                    await PerformAsync(ready!);
                }

                await _snapshots.TendAsync();
                if (!hasInputs && !hasWork)
                {
                    await context.Inbox.WaitAsync();
                }
            }
        }
        catch (Exception fault)
        {
            cause = fault;
            context.Log.Failed(fault, core.Id, fault.Message);
        }

        await CloseAsync();
        return cause;
    }

    /// <summary>
    /// Publishes the node's status. Called before the loop starts and after each batch of Raft work (<see cref="Ready"/>).
    /// </summary>
    public void PublishStatus()
    {
        ImmutableArray<FollowerStatus> followers =
            core.Role == Role.Leader ? [.. core.Members.All.Select(FollowerOf).OfType<FollowerStatus>()] : [];
        LogIndex applied = context.Machine.Applied.Index;
        context.Status = new RaftStatus(
            core.Id, core.Role, core.Leader, core.Term, core.Last, core.Committed, applied, core.Members, followers, context.Store.Loss);
        context.Applied.Reached(applied); // After the status is set, so that a woken waiter finds this index in the status.
    }

    private FollowerStatus? FollowerOf(NodeId member) =>
        core.ProgressOf(member) is { } progress ? new FollowerStatus(member, progress.State, progress.Matched) : null;

    private bool TakeInputs()
    {
        Inbox inbox = context.Inbox;

        // A later request waits for the next round, so that a steady caller cannot keep the loop from its messages and ticks.
        int requests = inbox.RequestCount;
        int taken = 0;
        while (taken < InputsAtOnceMax && inbox.TryTake(out Message? message))
        {
            taken++;
            Step(message);
        }

        // Process ticks after messages, so that a queued heartbeat resets the election timer first.
        int ticks = Math.Min(inbox.TakeTicks(), TicksAtOnceMax);
        for (int i = 0; i < ticks; i++)
        {
            Tick();
        }

        NodeId[] unreachable = inbox.TakeUnreachable();
        foreach (NodeId node in unreachable)
        {
            core.ReportUnreachable(node);
        }

        for (; requests > 0 && taken < InputsAtOnceMax && inbox.TryTake(out HostRequest? request); requests--)
        {
            taken++;
            _requests.Take(request);
        }

        return taken + ticks + unreachable.Length > 0;
    }

    private void Tick()
    {
        if (++_skippedTicks < context.Options.ElectionSlowdown())
        {
            core.TickWithoutElectionTimer();
            return;
        }

        _skippedTicks = 0;
        core.Tick();
        _requests.Tick();
    }

    private void Step(Message message)
    {
        StepOutcome outcome = core.Step(message);
        context.Meter.Stepped(outcome);
        if (outcome is StepOutcome.Malformed or StepOutcome.Contradiction)
        {
            context.Log.Rejected(core.Id, message, outcome);
        }
    }

    private async ValueTask PerformAsync(Ready ready)
    {
        Send(ready.EarlyMessages);
        if (ready.HardState is not null || ready.Entries.Count > 0 || ready.SnapshotWrites.Count > 0)
        {
            long began = context.Options.Time.GetTimestamp();
            await context.Store.PersistAsync(ready);
            context.Meter.Persisted(context.Options.Time.GetElapsedTime(began));
        }

        Send(ready.Messages);
        foreach (LogEntry entry in ready.Committed)
        {
            _requests.Applied(entry.Position, context.Machine.Apply(entry));
        }

        _requests.Concluded(ready.Reads);
        bool isRoleNews = ready.SoftState is not null;
        Snapshot? install = ready.Install;
        core.Advance();
        if (install is not null)
        {
            await _snapshots.InstallAsync(install);
            _requests.Skipped(context.Machine.Applied.Index);
        }

        _requests.Reached(context.Machine.Applied.Index);
        _requests.Watch(core.Role == Role.Leader);
        PublishStatus();
        if (isRoleNews)
        {
            TellRole();
        }
    }

    private void Send(IReadOnlyList<Message> messages)
    {
        for (int i = 0; i < messages.Count; i++)
        {
            context.Transport.Send(messages[i]);
        }
    }

    private void TellRole()
    {
        context.Log.RoleChanged(core.Id, core.Role, core.Leader, core.Term);
        try
        {
            roleChanged();
        }
        catch (Exception fault)
        {
            context.Log.WatcherFailed(fault, core.Id); // A failing observer must not stop Raft.
        }
    }

    private async ValueTask CloseAsync()
    {
        context.Inbox.Close();
        await _snapshots.CloseAsync();
        while (context.Inbox.TryTake(out HostRequest? request))
        {
            request.Stopped();
        }

        _requests.Close();
        context.Applied.Close();
        context.Status = context.Status with { Role = Role.Follower, Leader = NodeId.None, Followers = [] };
    }
}
