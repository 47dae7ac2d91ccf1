namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Compares numbered records with what was acknowledged. It throws <see cref="InvalidDataException"/>.</summary>
internal static class RecordAudit
{
    /// <summary>Numbers from <paramref name="acknowledged"/> on were in flight, and may be missing.</summary>
    public static void Check(string topic, IReadOnlyCollection<(int Partition, long Number)> records, long acknowledged)
    {
        HashSet<long> seen = [];
        None(topic, "duplicated", records.Where(record => !seen.Add(record.Number)));
        None(topic, "lost", Enumerable.Range(0, (int)acknowledged).Where(number => !seen.Contains(number)));
        InOrder(topic, records);
    }

    /// <summary>A sequence is a partition or a key.</summary>
    public static void InOrder(string topic, IEnumerable<(int Sequence, long Number)> records) =>
        None(topic, "reordered", records.GroupBy(static record => record.Sequence)
            .SelectMany(static sequence => sequence.Zip(sequence.Skip(1))).Where(static pair => pair.First.Number > pair.Second.Number));

    public static void None<T>(string topic, string problem, IEnumerable<T> records)
    {
        if (records.ToArray() is [_, ..] found)
        {
            throw new InvalidDataException($"{topic} has {found.Length} {problem} records: {string.Join(", ", found.Take(10))}");
        }
    }
}
