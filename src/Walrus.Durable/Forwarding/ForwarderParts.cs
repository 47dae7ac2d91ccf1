using Walrus.Durable.Outbox;

namespace Walrus.Durable.Forwarding;

/// <summary>What the partitions of one producer share.</summary>
/// <param name="Time">The clock of pauses.</param>
/// <param name="Arrived">Told which entries have arrived.</param>
/// <param name="Report">Told what keeps a partition's entries from leaving, or that nothing does.</param>
/// <param name="Stop">Cancelled when nothing new is to leave.</param>
/// <param name="Abort">Cancelled when what is on its way has had its time.</param>
internal sealed record ForwarderParts(
    TimeProvider Time, Action<IEnumerable<StoredEntry>> Arrived, Action<LanePlace, string?> Report, CancellationToken Stop, CancellationToken Abort);
