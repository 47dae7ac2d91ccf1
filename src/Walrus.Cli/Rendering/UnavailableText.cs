using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Describes the records that no running node has.</summary>
internal static class UnavailableText
{
    private const int RangesShownMax = 20;

    /// <summary>Returns a summary and a line for each range, or nothing if every segment is available.</summary>
    public static IEnumerable<string> Of(ClusterUnavailableDocument? unavailable)
    {
        if (unavailable is null)
        {
            yield break;
        }

        string segments = unavailable.Segments == 1 ? "1 segment" : $"{Quantity.Count(unavailable.Segments)} segments";
        yield return $"no running node has an intact replica of {segments}. For the recovery steps, see \"Consumers wait for a lost "
            + "segment\" in docs/troubleshooting.md";
        foreach (var range in unavailable.Ranges.Take(RangesShownMax))
        {
            yield return string.Create(
                CultureInfo.InvariantCulture, $"topic {range.Topic}, partition {range.Partition}, {Offsets(range)}: {Advice(range)}");
        }

        if (unavailable.IsTruncated || unavailable.Ranges.Count > RangesShownMax)
        {
            yield return "more ranges are affected: `cluster status --output json` lists up to 100";
        }
    }

    private static string Offsets(UnavailableRangeDocument range) => range.End is { } end
        ? string.Create(CultureInfo.InvariantCulture, $"offsets {range.Start} to {end - 1}")
        : string.Create(CultureInfo.InvariantCulture, $"offsets from {range.Start}");

    private static string Advice(UnavailableRangeDocument range) => range switch
    {
        { DownNodes.Count: > 0 } => $"start node {string.Join(" or ", range.DownNodes)}, which may have them",
        { NextSegment: { } next } =>
            string.Create(CultureInfo.InvariantCulture, $"some or all are lost; the next segment is {next}"),
        _ => "some or all are lost",
    };
}
