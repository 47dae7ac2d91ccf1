using System.Globalization;
using System.Text;

namespace Walrus.Durable.Outbox;

/// <summary>One partition that entries go to.</summary>
internal readonly record struct LanePlace(TopicName Topic, int Partition)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"partition {Partition} of {Topic}");
}

/// <summary>How far the entries of a log have come in one partition. May lag behind what is so.</summary>
/// <param name="Next">Entries of the log below this number have arrived there.</param>
/// <param name="From">Those from there on lie at this offset of the partition or behind it.</param>
internal readonly record struct LaneState(long Next, long From)
{
    private const int Words = 6;

    /// <summary>The producer as which the broker knows this log, and the number of the entry that comes next; for Walrus.</summary>
    public ProducerStamp Producer { get; init; }

    /// <summary>False while something may be on its way.</summary>
    public bool IsSettled { get; init; }

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Next} {From} {Producer.Id} {Producer.Epoch} {Producer.First} {(IsSettled ? 1 : 0)}"));

    public static LaneState Of(ReadOnlySpan<byte> bytes)
    {
        long[] numbers = [.. Encoding.ASCII.GetString(bytes).Split(' ').Select(static word => long.Parse(word, NumberStyles.None, CultureInfo.InvariantCulture))];
        return numbers.Length != Words ? throw new InvalidDataException("The stored partition state is malformed.") : new LaneState(numbers[0], numbers[1])
        {
            Producer = new ProducerStamp(new ProducerId(numbers[2]), new ProducerEpoch((short)numbers[3]), new SequenceNumber((int)numbers[4])),
            IsSettled = numbers[5] != 0,
        };
    }
}
