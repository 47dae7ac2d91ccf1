using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Protocol;

namespace Walrus.Cli.Cluster;

/// <summary><c>node remove</c>, <c>node drain</c>, <c>node undrain</c></summary>
internal static class NodeCommand
{
    /// <summary>Interval at which <c>node remove</c> polls drain progress.</summary>
    public static readonly TimeSpan RemovalPollInterval = TimeSpan.FromMilliseconds(500);

    public static Command Create(CommandRunner runner)
    {
        var force = new Option<bool>("--force") { Description = "Remove the node without draining it. Data with no other replica is lost" };
        var removed = Node();
        var remove = new Command("remove", "Drain a node, then remove it from the cluster") { removed, force };
        runner.BindConnected(remove, (session, result, cancellationToken) =>
            RemoveAsync(session, result.GetRequiredValue(removed), result.GetValue(force), cancellationToken));
        var drained = Node();
        var drain = new Command("drain", "Move leadership off a node, and the replicas that other nodes can take") { drained };
        runner.BindConnected(drain, (session, result, cancellationToken) =>
            DrainAsync(session, result.GetRequiredValue(drained), isDraining: true, cancellationToken));
        var undrained = Node();
        var undrain = new Command("undrain", "Cancel a drain, so that the node receives replicas again") { undrained };
        runner.BindConnected(undrain, (session, result, cancellationToken) =>
            DrainAsync(session, result.GetRequiredValue(undrained), isDraining: false, cancellationToken));
        return new Command("node", "Drain or remove nodes") { remove, drain, undrain };
    }

    public static async Task<ExitCode> DrainAsync(CommandSession session, long node, bool isDraining, CancellationToken cancellationToken)
    {
        var cluster = await session.Client.ClusterAsync(cancellationToken).OrUnknownAsync();
        var status = cluster?.Nodes.FirstOrDefault(one => one.Id == node)?.Status;
        await (isDraining
            ? session.Client.DrainNodeAsync(node, cancellationToken)
            : session.Client.UndrainNodeAsync(node, cancellationToken));
        if (status == (isDraining ? "draining" : "alive"))
        {
            session.NoteUnchanged($"node {node} is {(isDraining ? "already" : "not")} draining");
        }

        if (isDraining)
        {
            await WarnOfKeptReplicasAsync(session, node, cancellationToken);
        }

        session.Results.NodeDone(node);
        return ExitCode.Done;
    }

    /// <summary>Polls until the node is removed, and prints progress.</summary>
    public static async Task<ExitCode> RemoveAsync(CommandSession session, long node, bool isForced, CancellationToken cancellationToken)
    {
        var cluster = await session.Client.ClusterAsync(cancellationToken).OrUnknownAsync();
        if (cluster?.Nodes.FirstOrDefault(one => one.Id == node)?.Status == "removed")
        {
            session.Note($"node {node} is already removed");
        }

        WarnIfTooFewRemain(session, cluster, node);
        var isDown = cluster?.Nodes.FirstOrDefault(one => one.Id == node)?.IsLive == false;
        long? lastLeft = null;
        try
        {
            while (true)
            {
                var progress = await session.Client.RemoveNodeAsync(node, isForced, cancellationToken);
                if (progress.IsRemoved)
                {
                    session.Results.NodeDone(node);
                    return ExitCode.Done;
                }

                if (isDown && lastLeft is null)
                {
                    session.Note($"node {node} is down, so the removal cannot copy a segment that has no other replica: "
                        + $"start the node, or give such segments up with `node remove {node} --force`");
                }

                if (progress.Left != lastLeft)
                {
                    session.Note($"node {node} is draining: {Quantity.Count(progress.Left)} of its segments and replicas are left");
                    lastLeft = progress.Left;
                }

                await Task.Delay(RemovalPollInterval, session.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (lastLeft is not null)
        {
            session.Note(lastLeft == 0
                ? $"node {node} is drained, but its removal is not confirmed: keep the node running and repeat `node remove` to check"
                : $"node {node} is still draining: run `node remove {node}` again to finish, or `node undrain {node}` to keep it");
            throw;
        }
    }

    private static void WarnIfTooFewRemain(CommandSession session, ClusterDocument? cluster, long node)
    {
        if (cluster?.Nodes.Any(one => one.Id == node && one.Status != "removed") != true)
        {
            return;
        }

        var remaining = cluster.Nodes.Count(one => one.Id != node && one.Status != "removed");
        if (remaining is 1 or 2)
        {
            session.Warn($"without node {node}, each record has at most {(remaining == 1 ? "one replica" : "two replicas")}, whatever its "
                + "topic's replication factor: add a node to keep three");
        }
    }

    /// <summary>Repeats the broker's warning if the drained replicas have no other node to go to.</summary>
    private static async Task WarnOfKeptReplicasAsync(CommandSession session, long node, CancellationToken cancellationToken)
    {
        var cluster = await session.Client.ClusterAsync(cancellationToken).OrUnknownAsync();
        foreach (var warning in cluster?.Warnings ?? [])
        {
            if (warning.Contains($"`node undrain {node}`", StringComparison.Ordinal))
            {
                session.Warn(warning);
            }
        }
    }

    private static Argument<long> Node() =>
        Arguments.Place("NODE", "The node's id; `cluster status` lists them", 1, Offset.NumberMax);
}
