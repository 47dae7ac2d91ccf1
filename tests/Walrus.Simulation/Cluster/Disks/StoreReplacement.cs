using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Readmits a node that has lost its disk under the same ID (decision 0011). Any member proposes that, once the node's previous incarnation
/// is known to be dead.
/// </summary>
internal sealed class StoreReplacement(ClusterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the cluster has registered the machine's current store.</summary>
    public async Task AdmitAsync(Machine machine, RegisterNode registration)
    {
        while (machine.StoreNumber is null)
        {
            if (world.Any() is { HasEntered: true } member
                && await member.AskAsync(asked => RegisterAsync(asked, registration), world.Clock, Patience) is { } number)
            {
                world.Note($"node {machine.Number} is admitted with store number {number}");
                machine.StoreNumber = number;
                return;
            }

            await Task.Delay(Pause, world.Clock);
        }
    }

    /// <summary>Returns the store's number. Throws <see cref="OperationCanceledException"/> if the caller has to retry.</summary>
    private static async ValueTask<long> RegisterAsync(SimNode member, RegisterNode registration)
    {
        if (member.View.IsLive(registration.Node))
        {
            throw new OperationCanceledException("The node's previous incarnation still responds.");
        }

        ProposalOutcome outcome = await member.Proposer.ProposeAsync(registration, CancellationToken.None);
        return outcome switch
        {
            { IsSuccess: true } => member.View.State.FindNode(registration.Node)!.StoreNumber,
            { Result: { } refused } => throw new ClusterViolationException("LostDisk", $"the cluster rejected {registration}: {refused}"),
            _ => throw new OperationCanceledException("The outcome of the registration is unknown."),
        };
    }
}
