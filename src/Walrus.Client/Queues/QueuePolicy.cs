using System.Globalization;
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
        QueueDocument? queue;
        try
        {
            queue = (await client.DescribeGroupAsync(group, topic).ConfigureAwait(false))
                .FirstOrDefault(static found => found.Queue is not null)?.Queue;
        }
        catch (ServerErrorException older) when (older.Code == ServerErrorCode.UnknownCommand)
        {
            return None;
        }

        return queue switch
        {
            null => None,
            { DeliveryLimit: { } limit } => new(limit == 0 ? null : limit, queue.HasDeadLetterTopic),
            _ => await EstimateAsync(client, group, queue.HasDeadLetterTopic).ConfigureAwait(false),
        };
    }

    /// <summary>An older broker does not report the limit. The estimate is never too high if the broker would drop records.</summary>
    private static async Task<QueuePolicy> EstimateAsync(WalrusClient client, string group, bool hasDeadLetterTopic)
    {
        try
        {
            IReadOnlyDictionary<string, string> configs = await client.GetGroupConfigsAsync(group).ConfigureAwait(false);
            string? limit = configs.GetValueOrDefault("share.delivery.count.limit");
            return new(limit is null ? DeliveryLimitDefault : int.Parse(limit, CultureInfo.InvariantCulture), hasDeadLetterTopic);
        }
        catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
        {
            return new(hasDeadLetterTopic ? DeliveryLimitDefault : DeliveryLimitMin, hasDeadLetterTopic);
        }
    }
}
