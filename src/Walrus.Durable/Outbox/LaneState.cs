using System.Globalization;
using System.Text;

namespace Walrus.Durable.Outbox;

/// <summary>A topic partition on the broker to which entries are forwarded.</summary>
internal readonly record struct TargetPartition(TopicName Topic, int Partition)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"partition {Partition} of {Topic}");
}

/// <summary>The delivery checkpoint of one partition. It may lag behind the broker.</summary>
/// <param name="Next">All of this partition's entries below this offset of the local log are delivered.</param>
/// <param name="From">The broker offset at which a scan for delivered entries starts. Later entries cannot be stored below it.</param>
internal readonly record struct LaneState(long Next, long From)
{
    private const int Words = 6;

    /// <summary>The producer id, epoch and next sequence number. Used only for Walrus.</summary>
    public ProducerStamp Producer { get; init; }

    /// <summary>True if no produce request for this partition can still be in flight.</summary>
    public bool IsSettled { get; init; }

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Next} {From} {Producer.Id} {Producer.Epoch} {Producer.First} {(IsSettled ? 1 : 0)}"));

    public static LaneState Of(ReadOnlySpan<byte> bytes)
    {
        long[] numbers =
        [
            .. Encoding.ASCII.GetString(bytes).Split(' ')
            .Select(static word => long.Parse(word, NumberStyles.None, CultureInfo.InvariantCulture)),
        ];
        return numbers.Length != Words
            ? throw new InvalidDataException("The durable producer's stored partition state is malformed.")
            : new LaneState(numbers[0], numbers[1])
            {
                Producer = new ProducerStamp(
                    new ProducerId(numbers[2]), new ProducerEpoch((short)numbers[3]), new SequenceNumber((int)numbers[4])),
                IsSettled = numbers[5] != 0,
            };
    }
}
