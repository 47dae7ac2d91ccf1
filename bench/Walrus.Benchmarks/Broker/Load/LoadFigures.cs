using System.Globalization;

namespace Walrus.Benchmarks.Broker.Load;

/// <summary>What a load generator measured: its only line of output.</summary>
/// <param name="Answers">Requests that were answered, EMPTY left out.</param>
/// <param name="Entries">Entries that they brought or took.</param>
/// <param name="Bytes">Bytes of the answers.</param>
/// <param name="Taken">How long it took.</param>
/// <param name="P50">From when a request was sent, or due, to its answer.</param>
/// <param name="P99">The same.</param>
/// <param name="Busy">Share of a core that the load generator used: near 1, it was the limit.</param>
internal sealed record LoadFigures(long Answers, long Entries, long Bytes, TimeSpan Taken, TimeSpan P50, TimeSpan P99, double Busy)
{
    public double AnswersPerSecond => Answers / Taken.TotalSeconds;

    public double EntriesPerSecond => Entries / Taken.TotalSeconds;

    public double BytesPerSecond => Bytes / Taken.TotalSeconds;

    public static LoadFigures Parse(string line)
    {
        string[] words = line.Split(' ');
        return new LoadFigures(
            Number(words[0]),
            Number(words[1]),
            Number(words[2]),
            new TimeSpan(Number(words[3])),
            new TimeSpan(Number(words[4])),
            new TimeSpan(Number(words[5])),
            double.Parse(words[6], CultureInfo.InvariantCulture));
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Answers} {Entries} {Bytes} {Taken.Ticks} {P50.Ticks} {P99.Ticks} {Busy:F3}");

    private static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);
}
