using System.Collections.Immutable;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// The Raft event loop. Feeds inputs to the Raft core and processes one batch of its output (<see cref="Ready"/>) at a time. Inputs that
/// arrive meanwhile go into the next batch. Stops when the inbox closes or on the first failure.
/// </summary>
internal sealed class HostLoop(HostContext parts, RaftNode core, Action roleChanged)
{
    private readonly PendingRequests _requests = new(parts, core);
    private readonly Snapshotter _snapshots = new(parts, core);

    /// <summary>Runs until the inbox closes. Returns the exception that stopped the loop, or null. Never throws.</summary>
    public async Task<Exception?> RunAsync()
    {
        Exception? cause = null;
        try
        {
            while (!parts.Inbox.IsClosed)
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
                    await parts.Inbox.WaitAsync();
                }
            }
        }
        catch (Exception fault)
        {
            cause = fault;
            parts.Log.Failed(fault, core.Id, fault.Message);
        }

        await CloseAsync();
        return cause;
    }

    /// <summary>
    /// Publishes the node's status. Called before the loop starts and after each batch of Raft work (<see cref="Ready"/>).
    /// </summary>
    public void PublishStatus()
    {
        ImmutableArray<FollowerStatus> followers = [.. core.Members.All.Select(FollowerOf).OfType<FollowerStatus>()];
        LogIndex applied = parts.Machine.Applied.Index;
        parts.Status = new RaftStatus(
            core.Id, core.Role, core.Leader, core.Term, core.Last, core.Committed, applied, core.Members, followers, parts.Store.Loss);
        parts.Applied.Reached(applied); // After the status is set, so that a woken waiter finds this index in the status.
    }

    private FollowerStatus? FollowerOf(NodeId member) =>
        core.ProgressOf(member) is { } progress ? new FollowerStatus(member, progress.State, progress.Matched) : null;

    private bool TakeInputs()
    {
        Inbox inbox = parts.Inbox;
        int taken = 0;
        while (taken < Limits.RaftInputsAtOnceMax && inbox.TryTake(out Message? message))
        {
            taken++;
            Step(message);
        }

        // Process ticks after messages, so that a queued heartbeat resets the election timer first.
        int ticks = Math.Min(inbox.TakeTicks(), Limits.RaftTicksAtOnceMax);
        for (int i = 0; i < ticks; i++)
        {
            core.Tick();
            _requests.Tick();
        }

        NodeId[] unreachable = inbox.TakeUnreachable();
        foreach (NodeId node in unreachable)
        {
            core.ReportUnreachable(node);
        }

        while (taken < Limits.RaftInputsAtOnceMax && inbox.TryTake(out HostRequest? request))
        {
            taken++;
            _requests.Take(request);
        }

        return taken + ticks + unreachable.Length > 0;
    }

    private void Step(Message message)
    {
        StepOutcome outcome = core.Step(message);
        parts.Meter.Stepped(outcome);
        if (outcome is StepOutcome.Malformed or StepOutcome.Contradiction)
        {
            parts.Log.Rejected(core.Id, message, outcome);
        }
    }

    private async ValueTask PerformAsync(Ready ready)
    {
        Send(ready.EarlyMessages);
        if (ready.HardState is not null || ready.Entries.Count > 0 || ready.SnapshotWrites.Count > 0)
        {
            long began = parts.Options.Time.GetTimestamp();
            await parts.Store.PersistAsync(ready);
            parts.Meter.Persisted(parts.Options.Time.GetElapsedTime(began));
        }

        Send(ready.Messages);
        foreach (LogEntry entry in ready.Committed)
        {
            _requests.Applied(entry.Position, parts.Machine.Apply(entry));
        }

        _requests.Concluded(ready.Reads);
        bool isRoleNews = ready.SoftState is not null;
        Snapshot? install = ready.Install;
        core.Advance();
        if (install is not null)
        {
            await _snapshots.InstallAsync(install);
            _requests.Skipped(parts.Machine.Applied.Index);
        }

        _requests.Reached(parts.Machine.Applied.Index);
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
            parts.Transport.Send(messages[i]);
        }
    }

    private void TellRole()
    {
        parts.Log.RoleChanged(core.Id, core.Role, core.Leader, core.Term);
        try
        {
            roleChanged();
        }
        catch (Exception fault)
        {
            parts.Log.WatcherFailed(fault, core.Id); // A failing observer must not stop Raft.
        }
    }

    private async ValueTask CloseAsync()
    {
        parts.Inbox.Close();
        await _snapshots.CloseAsync();
        while (parts.Inbox.TryTake(out HostRequest? request))
        {
            request.Stopped();
        }

        _requests.Close();
        parts.Applied.Close();
        parts.Status = parts.Status with { Role = Role.Follower, Leader = NodeId.None, Followers = [] };
    }
}
