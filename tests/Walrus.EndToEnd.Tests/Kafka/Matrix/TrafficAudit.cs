using System.Globalization;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Compares what a client reported with what its partition holds. The client has sent the numbers from 0, in order.</summary>
internal static class TrafficAudit
{
    /// <summary>Returns the first example of each kind of finding. One without an anomaly is a fault of any client.</summary>
    /// <param name="stored">The partition's records, from offset 0.</param>
    /// <param name="results">The results of all sends to the partition.</param>
    /// <param name="delivered">What the group delivered of the partition, in order.</param>
    public static IEnumerable<TrafficFinding> Check(
        IReadOnlyList<ClientRecord> stored, IReadOnlyList<SendResult> results, IReadOnlyList<ClientRecord> delivered)
    {
        int[] numbers = [.. stored.Select(static record => int.Parse(record.Value, CultureInfo.InvariantCulture))];
        return CheckResults(numbers, results).Concat(CheckLog(numbers)).Concat(CheckDeliveries(stored, delivered))
            .DistinctBy(static finding => finding.Anomaly);
    }

    private static IEnumerable<TrafficFinding> CheckResults(int[] numbers, IReadOnlyList<SendResult> results)
    {
        foreach ((_, int number, long offset, string? error) in results)
        {
            if (error is not null)
            {
                yield return new(Anomalies.FailedSend, $"sending {number} failed: {error}");
            }
            else if (!numbers.Contains(number))
            {
                yield return new(null, $"{number} was acknowledged, but is not stored");
            }
            else if (offset >= numbers.Length || (offset >= 0 && numbers[offset] != number))
            {
                yield return new(null, $"{number} was acknowledged at offset {offset}, but is at {Array.IndexOf(numbers, number)}");
            }
        }
    }

    private static IEnumerable<TrafficFinding> CheckLog(int[] numbers)
    {
        HashSet<int> seen = [];
        int highest = -1;
        foreach ((int offset, int number) in numbers.Index())
        {
            if (!seen.Add(number))
            {
                yield return new(Anomalies.Duplicate, $"{number} is stored again at offset {offset}");
            }
            else if (number < highest)
            {
                yield return new(Anomalies.Reordering, $"{number} is stored after {highest}, at offset {offset}");
            }

            highest = Math.Max(highest, number);
        }
    }

    private static IEnumerable<TrafficFinding> CheckDeliveries(IReadOnlyList<ClientRecord> stored, IReadOnlyList<ClientRecord> delivered)
    {
        long next = 0;
        foreach (ClientRecord record in delivered)
        {
            if (record.Offset > next)
            {
                yield return new(null, $"the consumer skipped from offset {next} to {record.Offset}");
            }
            else if (record != stored.ElementAtOrDefault((int)record.Offset))
            {
                yield return new(null, $"the consumer delivered {record} instead of {stored.ElementAtOrDefault((int)record.Offset)}");
            }
            else if (record.Offset < next)
            {
                yield return new(Anomalies.Redelivery, $"the consumer went back from offset {next} to {record.Offset}");
            }

            next = Math.Max(next, record.Offset + 1);
        }

        if (next < stored.Count)
        {
            yield return new(null, $"the consumer stopped at offset {next} of {stored.Count}");
        }
    }
}

/// <summary>A departure from exactly-once delivery in order. No client may cause one whose anomaly is null.</summary>
internal sealed record TrafficFinding(Anomalies? Anomaly, string Text);
