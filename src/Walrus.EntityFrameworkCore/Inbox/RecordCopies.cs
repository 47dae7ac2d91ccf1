using System.Globalization;
using Walrus.Client;

namespace Walrus.EntityFrameworkCore.Inbox;

/// <summary>Names and finds the copies of a record. They have the same <see cref="RecordIdentity"/> at different positions.</summary>
internal sealed class RecordCopies(WalrusClient client, bool isOrderedByKey)
{
    /// <summary>Returns the form of <see cref="InboxRecord.FailedCopy"/>.</summary>
    public static string PositionOf(Delivery delivery) => FormattableString.Invariant($"{delivery.Partition}:{delivery.Offset}");

    /// <summary>Whether the queue has finished a copy of the delivered record at the position. Throws if the broker cannot tell.</summary>
    /// <remarks>Only key order shows that: the queue delivers a record after it has finished the earlier ones of its key.</remarks>
    public async Task<bool> IsFinishedAtAsync(Delivery delivery, string position, CancellationToken cancellationToken)
    {
        string[] parts = position.Split(':');
        int partition = int.Parse(parts[0], CultureInfo.InvariantCulture);
        long offset = long.Parse(parts[1], CultureInfo.InvariantCulture);
        bool isOrdered = isOrderedByKey && delivery.Data.Key is { IsEmpty: false };
        if (!isOrdered || partition != delivery.Partition || offset >= delivery.Offset)
        {
            return false;
        }

        return await ExistsAtAsync(delivery, offset, cancellationToken);
    }

    /// <summary>The copy is not there if a mirror has changed its offset, or if it was deleted, perhaps before its last attempt.</summary>
    private async Task<bool> ExistsAtAsync(Delivery delivery, long offset, CancellationToken cancellationToken)
    {
        ReadOptions options = new() { Partition = delivery.Partition, ReadsRetries = true };
        try
        {
            await foreach (LogEntry entry in client.ReadAsync(delivery.Topic, ReadFrom.Offset(offset), options, cancellationToken))
            {
                Guid found = RecordIdentity.Of(delivery.Topic, delivery.Group, new RecordPosition(entry.Partition, offset), entry.Data);
                return entry.Offset == offset && found == RecordIdentity.Of(delivery);
            }

            return false;
        }
        catch (OffsetOutOfRangeException)
        {
            return false;
        }
    }
}
