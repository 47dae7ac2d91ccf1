using System.Globalization;

namespace Walrus.Broker.Telemetry;

/// <summary>Predicts from the last hour's free space whether a disk will be full within a day. Not thread-safe.</summary>
internal sealed class DiskForecast
{
    private const int TopicsNamed = 3;

    private static readonly TimeSpan Window = TimeSpan.FromHours(1);
    private static readonly TimeSpan ObservationMin = TimeSpan.FromMinutes(4);

    private readonly List<(TimeSpan At, long Free)> _samples = [];
    private readonly List<(TimeSpan At, Dictionary<string, long> Sizes)> _baselines = [];

    /// <summary>
    /// Adds a sample, and returns a warning that follows the node's name, or null. <paramref name="measureTopics"/> visits every segment,
    /// so it is called only twice an hour unless there is a warning.
    /// </summary>
    public string? Add(TimeSpan now, long free, Func<Dictionary<string, long>> measureTopics)
    {
        _samples.Add((now, free));
        _ = _samples.RemoveAll(sample => now - sample.At > Window);
        _ = _baselines.RemoveAll(baseline => now - baseline.At > Window);
        if (_baselines.Count == 0 || now - _baselines[^1].At >= Window / 2)
        {
            _baselines.Add((now, measureTopics()));
        }

        // A short span notices a flood early. The whole window notices slow growth, which comes in steps.
        double bytesPerHour = Math.Max(SustainedRate(ObservationMin), SustainedRate(now - _samples[0].At));
        if (now - _samples[0].At < ObservationMin || bytesPerHour <= 0 || free / bytesPerHour > TimeSpan.HoursPerDay)
        {
            return null;
        }

        (TimeSpan since, Dictionary<string, long> before) = _baselines[0];
        IEnumerable<string> growing =
            from topic in measureTopics()
            let growth = topic.Value - before.GetValueOrDefault(topic.Key)
            where growth >= 1 << 20
            orderby growth descending
            select string.Create(CultureInfo.InvariantCulture, $"{topic.Key} by {growth >> 20:N0} MiB");
        double hours = free / bytesPerHour;
        return $"will have a full disk in about {(hours < 2 ? $"{(int)(hours * 60)} min" : $"{(int)hours} h")} at its current rate: "
            + (string.Join(", ", growing.Take(TopicsNamed)) is { Length: > 0 } topics
                ? $"in {(int)(now - since).TotalMinutes} min, these topics grew: {topics}; shorten their retention, or enlarge the volume"
                : "no topic has grown, so look for other files on the volume");
    }

    /// <summary>Returns the lower rate of the span's two halves, so that one large write is not extrapolated.</summary>
    private double SustainedRate(TimeSpan span)
    {
        int last = _samples.Count - 1;
        int first = Math.Max(0, _samples.FindLastIndex(sample => _samples[last].At - sample.At >= span));
        return last - first < 2 ? 0 : Math.Min(Rate(first, (first + last) / 2), Rate((first + last) / 2, last));

        double Rate(int from, int to) => (_samples[from].Free - _samples[to].Free) / (_samples[to].At - _samples[from].At).TotalHours;
    }
}
