using Walrus.Cli.Infrastructure;
using Walrus.Client;

namespace Walrus.Cli.Import;

/// <summary>Warns about an older release's topic without a partitioner. Choosing one for it would move some producer's keys.</summary>
internal static class PartitionerCheck
{
    /// <summary>Warns, unless the topic has one partition or has chosen its partitioner.</summary>
    public static async Task WarnAsync(CommandSession session, string topic, TopicState state, CancellationToken cancellationToken)
    {
        if (state.Partitions.Count <= 1 || state.Partitioner != Partitioner.Crc32C)
        {
            return;
        }

        var description = await session.Client.DescribeAsync(topic, cancellationToken).OrUnknownAsync();
        if (description?.OwnSettings.Partitioner is null)
        {
            session.Warn(
                $"'{topic}' has no partitioner, so crc32c applies. Kafka clients put most keys in other partitions, where a tombstone or "
                    + $"a new value does not replace them. Match your producers with `topics configure {topic} partitioner=NAME`: "
                    + "murmur2 for Java, crc32 for librdkafka and IRecordProducer, or crc32c for WalrusProducer and this CLI");
        }
    }
}
