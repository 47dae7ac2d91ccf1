using System.Globalization;
using System.Text;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Node.Schedules;

/// <summary>The last record that was delivered before a checkpoint: its offset in the target, and its origin header.</summary>
internal sealed record LastCopy(Offset Offset, string Origin)
{
    /// <summary>Returns null if nothing was delivered before the checkpoint.</summary>
    public static LastCopy? In(Entry checkpoint) => TextOf(checkpoint, ScheduleNames.CheckpointHeader).Split(' ') is [var at, var origin]
        && long.TryParse(at, NumberStyles.None, CultureInfo.InvariantCulture, out long offset) ? new(new Offset(offset), origin) : null;

    public static LastCopy Of(Entry copy) => new(copy.Offset, TextOf(copy, ScheduleNames.ScheduledFromHeader));

    public byte[] Encode() => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{Offset.Value} {Origin}"));

    private static string TextOf(Entry record, string header) =>
        Encoding.ASCII.GetString((record.FindHeader(header)?.Value).GetValueOrDefault().Span);
}
