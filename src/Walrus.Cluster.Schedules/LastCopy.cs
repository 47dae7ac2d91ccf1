using System.Globalization;
using System.Text;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>The last record that was delivered before a checkpoint: its topic, its offset there, and its origin header.</summary>
internal sealed record LastCopy(Guid Target, Offset Offset, string Origin)
{
    /// <summary>Returns null if nothing was delivered before the checkpoint.</summary>
    public static LastCopy? In(Entry checkpoint) =>
        TextOf(checkpoint, ScheduleNames.CheckpointHeader).Split(' ') is [var id, var at, var origin] && Guid.TryParse(id, out Guid target)
        && long.TryParse(at, NumberStyles.None, CultureInfo.InvariantCulture, out long offset) ? new(target, new(offset), origin) : null;

    public static LastCopy Of(Guid target, Entry copy) => new(target, copy.Offset, TextOf(copy, ScheduleNames.ScheduledFromHeader));

    /// <summary>Whether an operator has since given the same schedule topic another target, which needs none of the old records.</summary>
    public bool IsOfFormerTarget(Guid schedule, Guid target) =>
        target != Target && Origin.StartsWith($"{schedule}/", StringComparison.Ordinal);

    public byte[] Encode() => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Target} {Offset.Value} {Origin}"));

    private static string TextOf(Entry record, string header) =>
        Encoding.ASCII.GetString((record.FindHeader(header)?.Value).GetValueOrDefault().Span);
}
