using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>Reports the partitions in which a command stops before the log end, at the last stable offset.</summary>
internal static class OpenTransactions
{
    /// <summary>Warns about the listed partitions, or about all if <paramref name="partitions"/> is null.</summary>
    public static void Warn(CommandSession session, string topic, TopicState state, IReadOnlyList<int>? partitions)
    {
        foreach (var partition in state.Partitions.Where(partition => partitions?.Contains(partition.Partition) != false))
        {
            if (partition.StableOffset < partition.EndOffset)
            {
                session.Warn(
                    $"an open transaction holds back offsets {partition.StableOffset} to {partition.EndOffset - 1} of partition "
                        + $"{partition.Partition} of '{topic}': see `transactions list`");
            }
        }
    }

    /// <summary>Requests the topic's state, and then warns like <see cref="Warn"/>.</summary>
    public static async Task WarnAsync(
        CommandSession session, string topic, IReadOnlyList<int>? partitions, CancellationToken cancellationToken)
    {
        if (await session.Client.StateAsync(topic, cancellationToken).OrUnknownAsync() is { } state)
        {
            Warn(session, topic, state, partitions);
        }
    }
}
