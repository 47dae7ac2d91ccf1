using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Storage.Topics.Times;

namespace Walrus.Cluster;

/// <summary>A replica's size and the ages of its records, as needed to enforce retention.</summary>
/// <param name="End">The high watermark.</param>
/// <param name="Bytes">The approximate size.</param>
/// <param name="Within">The log start offset that would keep at least the number of bytes given in the request.</param>
/// <param name="Ages">How long the node has stored the records, in offset order.</param>
public sealed record ReplicaAges(Offset End, long Bytes, Offset Within, ImmutableArray<StoredAge> Ages)
{
    private const long MillisecondsMax = 1L << 48;
    private const int AgeBytes = sizeof(long) + sizeof(long);

    private const int FixedBytes =
        SegmentWire.HeaderBytes +
        sizeof(long) + // end
        sizeof(long) + // bytes
        sizeof(long) + // within
        sizeof(int); // ages

    /// <summary>Returns the first offset that is not older than <paramref name="age"/>, or the end offset.</summary>
    public Offset FindYounger(TimeSpan age) => FirstWithin(age) is { } stored ? Offset.Min(stored.From, End) : End;

    /// <summary>
    /// Returns the time until the oldest record younger than <paramref name="age"/> reaches that age, or null if there is no such record.
    /// </summary>
    public TimeSpan? Until(TimeSpan age) => age - FirstWithin(age)?.Age;

    /// <summary>Encodes the response. Null means that the node has no complete replica.</summary>
    internal static byte[] Encode(ReplicaAges? ages)
    {
        SpanWriter writer =
            SegmentWire.Begin(ages is null ? (byte)0 : (byte)1, FixedBytes + ((ages?.Ages.Length ?? 0) * AgeBytes), out byte[] bytes);
        writer.Int64(ages?.End.Value ?? 0);
        writer.Int64(ages?.Bytes ?? 0);
        writer.Int64(ages?.Within.Value ?? 0);
        writer.Int32(ages?.Ages.Length ?? 0);
        foreach (StoredAge stored in ages?.Ages ?? [])
        {
            writer.Int64(stored.From.Value);
            writer.Int64(stored.Age.Ticks / TimeSpan.TicksPerMillisecond);
        }

        return bytes;
    }

    /// <summary>Returns null if the response is malformed or the node has no replica.</summary>
    internal static ReplicaAges? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isThere = code == 1;
        Offset end = reader.Offset();
        long length = reader.Number();
        Offset within = reader.Offset();
        int count = reader.Int32(AppendTimeIndex.StoredSpansMax + 1);
        ImmutableArray<StoredAge>.Builder all = ImmutableArray.CreateBuilder<StoredAge>();
        while (all.Count < count && !reader.IsFailed)
        {
            all.Add(new StoredAge(reader.Offset(), TimeSpan.FromMilliseconds(reader.Natural(MillisecondsMax))));
        }

        return reader.IsComplete && isThere ? new ReplicaAges(end, length, within, all.ToImmutable()) : null;
    }

    private StoredAge? FirstWithin(TimeSpan age) => Ages.Where(stored => stored.Age <= age).Cast<StoredAge?>().FirstOrDefault();
}
