namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug that only the seeds with tiered topics can detect. <see cref="SimObjectStore"/> implements it.</summary>
internal abstract class TierMistake : Mistake
{
    public override int FirstSeed => TierPlan.FirstSeed;
}

/// <summary>An uploader verifies the bytes that it sent, instead of those that the store holds.</summary>
internal sealed class TrustsUploads : TierMistake;

/// <summary>The deletion of an obsolete object also deletes the other objects of its segment.</summary>
internal sealed class DeletesAllAttempts : TierMistake;
