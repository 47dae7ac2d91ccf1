using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>Hides Kafka clients from the rollover policy, so that they see a leader change whenever a segment is full.</summary>
internal sealed class ForcedRotation(ILedSegments led) : ILedSegments
{
    public IReadOnlyCollection<OpenSegmentFacts> Open => [.. led.Open.Select(static open => open with { HasKafkaClients = false })];

    /// <summary>Two seeds in three force the rotation. The others run the production policy.</summary>
    public static bool AppliesTo(int seed) => seed % 3 != 0;

    public ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        led.DrainAsync(segment, epoch, cancellationToken);

    public void Reopen(SegmentId segment) => led.Reopen(segment);
}
