using Walrus.Cli.Topics;

namespace Walrus.Cli.Records;

/// <summary>The options of <c>tail</c>.</summary>
internal sealed record TailRequest(string Topic, int Partition, long? From, long? Lines, bool Follow);

/// <summary>The range that <c>tail</c> shows. The count is <see cref="long.MaxValue"/> when unlimited.</summary>
internal readonly record struct TailRange(Offset First, long Count, bool IsPastEnd)
{
    /// <summary>
    /// Selects the last entries, or those from the requested offset. A deleted offset is clamped to the log start.
    /// <paramref name="lastRecordsAt"/> is where the last entries begin, unless the request names an offset.
    /// </summary>
    public static TailRange Decide(TailRequest request, TopicExtent extent, long linesDefault, long? lastRecordsAt)
    {
        if (request.From is { } from)
        {
            var first = Offset.Max(new Offset(from), extent.Start);
            var there = Math.Max(0, extent.End - first);
            var wanted = request.Lines ?? long.MaxValue;
            return new TailRange(first, request.Follow ? wanted : Math.Min(there, wanted), first > extent.End);
        }

        var last = Math.Min(request.Lines ?? linesDefault, extent.Count);
        var begin = Offset.Max(new Offset(lastRecordsAt!.Value), extent.Start);
        return new TailRange(begin, request.Follow ? long.MaxValue : last, IsPastEnd: false);
    }
}
