using System.Net;
using static System.FormattableString;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Renders a run as one HTML page without external resources.</summary>
internal sealed class SoakPage(SoakLog log)
{
    private const int Width = 1_000;
    private const int Height = 160;

    private readonly TimeSpan _duration = log.Now;

    public async Task WriteAsync(string verdict) => await File.WriteAllTextAsync(Path.Combine(log.Folder, "index.html"), $$"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <title>Walrus soak test</title>
        <style>
          body { font: 14px system-ui, sans-serif; max-width: 1100px; margin: 2em auto }
          h2 { font-size: 1.1em; margin-bottom: 0 } pre { white-space: pre-wrap } span { margin-right: 1em }
          text { font-size: 11px } line { stroke: #ddd } polyline { fill: none } rect { opacity: .15 }
        </style>
        <h1>Walrus soak test</h1>
        <pre>{{WebUtility.HtmlEncode(verdict)}}</pre>
        <p>Shaded bands mark the faults: {{Legend(Enum.GetNames<Fault>())}}</p>
        {{string.Concat(log.Samples.GroupBy(static sample => sample.Plot).Select(Plot))}}
        <h2>Events</h2>
        <pre>{{WebUtility.HtmlEncode(await File.ReadAllTextAsync(log.EventsFile))}}</pre>
        """);

    /// <summary>The golden angle keeps any number of hues apart.</summary>
    private static string Color(int index) => $"hsl({index * 137 % 360} 70% 38%)";

    private static string Legend(IEnumerable<string> names) =>
        string.Join(' ', names.Select(static (name, index) => $"<span style='color:{Color(index)}'>■&nbsp;{name}</span>"));

    private int X(TimeSpan at) => (int)(at / _duration * Width);

    private string Plot(IGrouping<string, Sample> plot)
    {
        double max = Math.Max(1, plot.Max(static sample => sample.Value));
        IGrouping<string, Sample>[] series =
            [.. plot.GroupBy(static sample => sample.Series).OrderBy(static one => (one.Key.Length, one.Key))];
        IEnumerable<string> bands = log.Faults.Select(span =>
            $"<rect x='{X(span.Start)}' width='{X(span.End - span.Start) + 1}' height='{Height}' fill='{Color((int)span.Fault)}'>"
                + $"<title>{span.Fault}, node {span.Node}</title></rect>");
        IEnumerable<string> axes = Enumerable.Range(0, 5).Select(static quarter => quarter / 4.0).Select(share => Invariant($"""
            <line x2='{Width}' y1='{Y(max * share)}' y2='{Y(max * share)}'/>
            <text x='-6' y='{Y(max * share) + 4}' text-anchor='end'>{max * share:#,0.#}</text>
            <text x='{Width * share}' y='{Height + 16}' text-anchor='middle'>{_duration.TotalMinutes * share:0.#} min</text>
            """));
        IEnumerable<string> lines = series.Select((samples, index) =>
            $"<polyline stroke='{Color(index)}' points='{string.Join(' ', samples.Select(one => $"{X(one.At)},{Y(one.Value)}"))}'/>");
        return $"""
            <h2>{plot.Key}</h2>{Legend(series.Select(static samples => samples.Key))}
            <svg viewBox='-60 -10 {Width + 90} {Height + 30}' role='img' aria-label='{plot.Key}'>
            {string.Concat(bands.Concat(axes).Concat(lines))}
            </svg>
            """;

        int Y(double value) => Height - (int)(value / max * Height);
    }
}
