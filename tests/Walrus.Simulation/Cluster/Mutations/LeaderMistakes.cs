using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in leader placement. It counts as found only by a violation of <paramref name="rule"/>.</summary>
internal abstract class LeaderMistake(string rule) : Mistake
{
    public override int FirstSeed => CombinedPlan.FirstSeed;

    public override bool CanShowIn(ClusterPlan plan) => LeaderCheck.AppliesTo(plan);

    public override bool IsFoundBy(Exception? failure) => failure is ClusterViolationException violation && violation.Rule == rule;
}

internal sealed class RotatesStableLeaders() : LeaderMistake(LeaderCheck.StableLeadersStay)
{
    public override OpenSegmentFacts Led(OpenSegmentFacts right) => ForcedRotation.HideClients(right);
}

/// <summary>Balancing counts the rotating partitions like all others, so it moves stable leaders to make up for them.</summary>
internal sealed class ForgetsWhichPartitionsRotate() : LeaderMistake(LeaderCheck.StableLeadersStay)
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, static command =>
        command is CompleteSeal seal ? seal with { Origin = seal.Origin with { Rotates = false } } : command);
}

/// <summary>Balancing does not know that rotation has placed a partition, and moves it back.</summary>
internal sealed class BalancesAgainstRotation() : LeaderMistake(LeaderCheck.RotationGoesRound)
{
    public override IMetadataProposer Proposer(IMetadataProposer right, NodeSetting node) => new ProposerInFront(right, static command =>
        command is CompleteSeal { Origin.Change: LeaderChange.Rotation } seal
            ? seal with { Origin = seal.Origin with { Change = LeaderChange.None } }
            : command);
}

internal sealed class PostponesBalancingForever() : LeaderMistake(LeaderCheck.BalancingSettles)
{
    public override OpenSegmentFacts Led(OpenSegmentFacts right) => right with { FollowsRestart = true };
}
