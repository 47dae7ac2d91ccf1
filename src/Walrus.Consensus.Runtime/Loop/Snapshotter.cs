using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Takes snapshots, compacts the log and installs snapshots from the leader. Only serialization blocks the event loop; the disk write runs
/// in the background.
/// </summary>
internal sealed class Snapshotter(HostContext context, RaftNode core)
{
    private LogIndex _lastTried = context.Store.Snapshot?.Position.Index ?? LogIndex.Zero;
    private Task<IWrittenSnapshot>? _writing;

    /// <summary>Makes a snapshot the current one once its background write has finished, and starts a new snapshot if one is due.</summary>
    public async ValueTask TendAsync()
    {
        if (_writing is { IsCompleted: true } written)
        {
            _writing = null;
            await EndAsync(written);
        }

        LogPosition applied = context.Machine.Applied;
        if (_writing is null && context.Options.Snapshots.IsDue(applied.Index, _lastTried, context.Machine.BytesSinceSnapshot))
        {
            _lastTried = applied.Index;
            Begin(applied);
        }
    }

    /// <summary>Installs a received snapshot if its checksum matches, and reports the result to the core.</summary>
    public async ValueTask InstallAsync(Snapshot snapshot)
    {
        ReadOnlyMemory<byte>? bytes = await context.Store.InstallAsync(snapshot);
        if (bytes is { } right)
        {
            context.Machine.Restore(snapshot.Position, right);
            _lastTried = snapshot.Position.Index;
            context.Meter.Snapshotted("installed");
            context.Log.SnapshotInstalled(core.Id, snapshot.Position, snapshot.Bytes);
        }
        else
        {
            context.Meter.Snapshotted("damaged");
            context.Log.SnapshotDamaged(core.Id, snapshot.Position);
        }

        core.ReportSnapshot(snapshot, bytes is not null);
    }

    /// <summary>Waits for a snapshot write in progress and ignores its failure.</summary>
    public async ValueTask CloseAsync()
    {
        if (_writing is { } writing)
        {
            await ((Task)writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private void Begin(LogPosition applied)
    {
        MemberSet members = core.MembersAt(applied.Index);
        if (members.Voters.IsEmpty)
        {
            return; // The membership is not known yet, and a snapshot without voters could not be sent to a follower.
        }

        IReadOnlyList<ReadOnlyMemory<byte>> chunks = context.Machine.TakeSnapshot();
        long bytes = chunks.Sum(static chunk => (long)chunk.Length);
        if (bytes > MessageRules.SnapshotBytesMax)
        {
            Failed($"the snapshot's {bytes} bytes exceed the limit of {MessageRules.SnapshotBytesMax}");
            return;
        }

        Snapshot snapshot = new(applied, members, bytes, chunks.Aggregate(0u, static (crc, chunk) => Crc32C.Append(crc, chunk.Span)));
        _writing = BackgroundWork.Start(() => context.Store.WriteSnapshotAsync(snapshot, chunks));
        _ = WakeAfterAsync(_writing);
    }

    /// <summary>A loop that woke before the task completed would not see the result until its next tick.</summary>
    private async Task WakeAfterAsync(Task writing)
    {
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        context.Inbox.Wake();
    }

    private async ValueTask EndAsync(Task<IWrittenSnapshot> writing)
    {
        IWrittenSnapshot written;
        try
        {
            written = await writing;
            if (!await context.Store.KeepAsync(written))
            {
                return;
            }
        }
        catch (StorageException fault) when (StoreCapacityError.Is(fault))
        {
            Failed(fault.Message);
            return;
        }

        context.Meter.Snapshotted("taken");
        context.Log.SnapshotKept(core.Id, written.Snapshot.Position, written.Snapshot.Bytes);
        LogIndex through = context.Options.Snapshots.CompactThrough(written.Snapshot.Position.Index, context.Store.Base.Index);
        if (through > context.Store.Base.Index && core.Compact(through))
        {
            await context.Store.CompactAsync(through);
        }
    }

    private void Failed(string reason)
    {
        context.Meter.Snapshotted("failed");
        context.Log.SnapshotFailed(core.Id, reason);
    }
}
