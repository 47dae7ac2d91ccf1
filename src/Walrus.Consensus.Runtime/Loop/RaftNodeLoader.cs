using Walrus.Storage;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Creates the <see cref="RaftNode"/> from persisted state. If that state is corrupt or inconsistent, the node starts without the right to
/// vote.
/// </summary>
internal static class RaftNodeLoader
{
    /// <summary>Restores the state machine from the latest snapshot and creates the node.</summary>
    /// <exception cref="StorageException">A read failed. The error may be transient, so the Raft state is not marked as lost.</exception>
    public static async ValueTask<RaftNode> OpenAsync(HostContext context)
    {
        RaftNode core;
        try
        {
            core = Open(context);
        }
        catch (Exception broken) when (broken is RestoredStateException or StoreCorruptException)
        {
            await context.Store.LoseAsync(broken.Message);
            core = Open(context);
        }

        // A lone voter need not wait for an election timeout.
        if (core.Members.Voters is [var only] && only == core.Id)
        {
            core.Campaign();
        }

        return core;
    }

    private static RaftNode Open(HostContext context)
    {
        IRaftStore store = context.Store;
        ReadOnlyMemory<byte> snapshot = store.Snapshot is null ? default : store.ReadWholeSnapshot();
        RaftOptions options = context.Options.Raft with { MayVote = context.Options.Raft.MayVote && store.Loss is null };
        RaftNode core = new(options, new RestoredState(store.Restored, store.Founders), store, context.Options.Jitter);
        if (store.Snapshot is { } newest)
        {
            context.Machine.Restore(newest.Position, snapshot);
        }

        return core;
    }
}
