using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>What the broker does with a group's failed records. <paramref name="DeliveryLimit"/> is null if there is no limit.</summary>
internal sealed record QueuePolicy(int? DeliveryLimit, bool HasDeadLetterTopic)
{
    /// <summary>The lowest delivery limit that a group can have.</summary>
    public const int DeliveryLimitMin = 2;

    public const int DeliveryLimitDefault = 5;

    private static readonly QueuePolicy None = new(null, HasDeadLetterTopic: false);

    /// <summary>Needs only the grants of a consumer.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    public static async Task<QueuePolicy> FindAsync(WalrusClient client, string topic, string group)
    {
        IReadOnlyList<GroupDetailDocument> groups = await client.DescribeGroupAsync(group, topic).ConfigureAwait(false);
        QueueDocument? queue = groups.FirstOrDefault(static found => found.Queue is not null)?.Queue;
        return queue is null ? None : new(queue.DeliveryLimit == 0 ? null : queue.DeliveryLimit, queue.HasDeadLetterTopic);
    }
}
