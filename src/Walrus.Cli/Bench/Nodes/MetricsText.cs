using System.Globalization;

namespace Walrus.Cli.Bench.Nodes;

/// <summary>Extracts metric values from the Prometheus text format.</summary>
internal static class MetricsText
{
    /// <summary>Returns the sum of metric <paramref name="name"/> over all its labels, or null if the text lacks that metric.</summary>
    public static double? Sum(string text, string name)
    {
        double? sum = null;
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(name, StringComparison.Ordinal) || line.Length == name.Length || line[name.Length] is not (' ' or '{'))
            {
                continue;
            }

            var labels = line.LastIndexOf('}');
            var value = line[(labels < 0 ? name.Length : labels + 1)..].Trim();
            var end = value.IndexOf(' ');
            if (double.TryParse(end < 0 ? value : value[..end], NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            {
                sum = (sum ?? 0) + number;
            }
        }

        return sum;
    }
}
