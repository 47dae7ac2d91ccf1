using Walrus.Client;
using Walrus.EntityFrameworkCore.Tables;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Inbox;

/// <summary>Decides which deliveries are the same record. The result is stored, so the rule must not change.</summary>
internal static class RecordIdentity
{
    public static Guid Of(Delivery delivery) =>
        Of(delivery.Topic, delivery.Group, new RecordPosition(delivery.Partition, delivery.Offset), delivery.Data);

    /// <summary>Returns the key of the record's row in the inbox.</summary>
    /// <remarks>
    /// The content counts too, because applications copy headers to other records, and a recreated topic repeats positions. A different
    /// record is never skipped for either reason.
    /// </remarks>
    public static Guid Of(string topic, string group, RecordPosition position, EntryData data)
    {
        RecordHeaders headers = new(data.Headers);
        ReadOnlyMemory<byte>? origin = NonEmpty(OutboxRecord.IdHeader)
            ?? NonEmpty(ScheduleNames.ScheduledFromHeader)
            ?? RecordText.Encode(FormattableString.Invariant($"{position.Partition}/{position.Offset}/{data.Time?.UtcTicks}"));
        byte[] hash = FieldHash.Of(
            RecordText.Encode(topic),
            RecordText.Encode(group),
            origin,
            data.Key,
            data.Value,
            headers.GetBytes(ScheduleNames.DeliverAtHeader),
            headers.GetBytes("__dlq.errors.group"), // In a dead-letter topic, each failure of a record is a record of its own.
            headers.GetBytes("__dlq.errors.offset"));
        return new Guid(hash.AsSpan(0, 16), bigEndian: true);

        ReadOnlyMemory<byte>? NonEmpty(string name) =>
            headers.GetBytes(name) is { IsEmpty: false } value ? value : default(ReadOnlyMemory<byte>?);
    }
}
