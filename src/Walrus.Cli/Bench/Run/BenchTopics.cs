using Walrus.Cli.Bench.Plan;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Bench.Run;

/// <summary>Creates, fills and deletes the benchmark topics.</summary>
internal sealed class BenchTopics(BenchPlan plan, WalrusClient client)
{
    private const int AtOnce = 64;

    public async Task MakeAsync(CancellationToken cancellationToken)
    {
        foreach (var some in Enumerable.Range(0, plan.Topics).Chunk(AtOnce))
        {
            await Task.WhenAll(some.Select(number => MakeAsync(plan.TopicName(number), cancellationToken)));
        }
    }

    /// <summary>Spreads the consume workload's entries evenly over the topics.</summary>
    public async Task FillAsync(CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> entry = new StampedEntry(plan.EntryBytes).With(0);
        for (var topic = 0; topic < plan.Topics; topic++)
        {
            var left = (plan.Entries / plan.Topics) + (topic < plan.Entries % plan.Topics ? 1 : 0);
            while (left > 0)
            {
                var some = Math.Min(left, Limits.ImportWindowLines);
                var result = await client.PutBatchAsync(plan.TopicName(topic), [.. Enumerable.Repeat(entry, some)], cancellationToken);
                result.ThrowIfFailed();
                left -= some;
            }
        }
    }

    /// <summary>Deletes the topics. Returns the first error message, or null.</summary>
    public async Task<string?> DeleteAsync(CancellationToken cancellationToken)
    {
        string? problem = null;
        foreach (var some in Enumerable.Range(0, plan.Topics).Chunk(AtOnce))
        {
            await Task.WhenAll(some.Select(async number =>
            {
                try
                {
                    await client.DeleteAsync(plan.TopicName(number), cancellationToken);
                }
                catch (Exception failure) when (failure is WalrusException or OperationCanceledException)
                {
                    problem ??= $"topic '{plan.TopicName(number)}' could not be deleted: {failure.Message.ReplaceLineEndings(" ")}";
                }
            }));
        }

        return problem;
    }

    private async Task MakeAsync(string topic, CancellationToken cancellationToken)
    {
        await client.RegisterAsync(topic, plan.Partitions, cancellationToken);
        if (plan.Acks is { } acks)
        {
            await client.ConfigureAsync(topic, new SettingsPatch { Acks = new SettingChange<AckMode>(acks) }, cancellationToken);
        }
    }
}
