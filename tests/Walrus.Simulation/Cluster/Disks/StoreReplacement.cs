using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// How a node that has lost its disk is let in again under its id (decision 0011): any member proposes it, once the node's former life is
/// known to be over.
/// </summary>
internal sealed class StoreReplacement(ClusterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the cluster knows the machine's present store; at once when it does.</summary>
    public async Task AdmitAsync(Machine machine, RegisterNode registration)
    {
        while (machine.StoreNumber is null)
        {
            if (world.Any() is { HasEntered: true } member
                && await member.AskAsync(asked => RegisterAsync(asked, registration), world.Clock, Patience) is { } number)
            {
                world.Note($"node {machine.Number} is let in with its store number {number}");
                machine.StoreNumber = number;
                return;
            }

            await Task.Delay(Pause, world.Clock);
        }
    }

    /// <summary>Its number; not heard when it is not known whether it is registered, which is asked again.</summary>
    private static async ValueTask<long> RegisterAsync(SimNode member, RegisterNode registration)
    {
        if (member.View.IsLive(registration.Node))
        {
            throw new OperationCanceledException("Its former life still answers.");
        }

        ProposalOutcome outcome = await member.Proposer.ProposeAsync(registration, CancellationToken.None);
        return outcome switch
        {
            { IsSuccess: true } => member.View.State.FindNode(registration.Node)!.StoreNumber,
            { Result: { } refused } => throw new ClusterViolationException("LostDisk", $"the cluster refuses {registration}: {refused}"),
            _ => throw new OperationCanceledException("It is not known."),
        };
    }
}
