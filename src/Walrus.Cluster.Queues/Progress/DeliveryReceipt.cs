using System.Globalization;

namespace Walrus.Cluster.Queues;

/// <summary>Identifies one delivery of a record. A consumer passes it back to acknowledge, release or extend the delivery.</summary>
public readonly record struct DeliveryReceipt(PartitionNumber Partition, Offset Offset, DeliveryStamp Stamp)
{
    private const char Separator = '.';
    private const int Parts = 5;

    /// <summary>
    /// Formats the receipt as five dot-separated numbers, opaque to clients. It includes the topic ID, so that it is not valid for a topic
    /// that is recreated under the same name.
    /// </summary>
    public string ToText(TopicId topic) =>
        string.Create(CultureInfo.InvariantCulture, $"{topic.Value}.{Partition.Value}.{Offset.Value}.{Stamp.Segment.Value}.{Stamp.Number}");

    /// <summary>Parses a receipt. Returns false if it is malformed or out of range.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out TopicId topic, out DeliveryReceipt receipt)
    {
        topic = default;
        receipt = default;
        Span<Range> parts = stackalloc Range[Parts + 1];
        if (text.Length > QueueLimits.ReceiptCharsMax || text.Split(parts, Separator) != Parts
            || !TryNumber(text[parts[0]], Offset.NumberMax, out long topicId)
            || !TryNumber(text[parts[1]], PartitionNumber.PartitionsMax - 1, out long partition)
            || !TryNumber(text[parts[2]], Offset.NumberMax - 1, out long offset)
            || !TryNumber(text[parts[3]], SegmentNumber.ValueMax, out long segment)
            || !TryNumber(text[parts[4]], Offset.NumberMax, out long number))
        {
            return false;
        }

        topic = new TopicId(topicId);
        receipt = new DeliveryReceipt(
            new PartitionNumber((int)partition), new Offset(offset), new DeliveryStamp(new SegmentNumber((int)segment), number));
        return true;
    }

    private static bool TryNumber(ReadOnlySpan<char> text, long max, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= max;
}
