using Walrus.Cli.Bench.Plan;
using Walrus.Cli.Import;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Bench.Run;

/// <summary>Creates, fills and deletes the benchmark topics.</summary>
internal sealed class BenchTopics(BenchPlan plan, WalrusClient client)
{
    private const int AtOnce = 64;

    private string[] _created = [];

    public async Task MakeAsync(Action<string> warn, CancellationToken cancellationToken)
    {
        string[] names = [.. Enumerable.Range(0, plan.Topics).Select(plan.TopicName)];
        var existing = await ListAsync(cancellationToken);
        _created = [.. names.Except(existing, StringComparer.Ordinal)];
        foreach (var name in names.Except(_created, StringComparer.Ordinal))
        {
            warn($"topic '{name}' exists: the benchmark uses it, and does not delete it");
        }

        foreach (var some in names.Chunk(AtOnce))
        {
            await Task.WhenAll(some.Select(name => MakeAsync(name, cancellationToken)));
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
                var some = Math.Min(left, LineBatch.WindowLines);
                var result = await client.PutBatchAsync(plan.TopicName(topic), [.. Enumerable.Repeat(entry, some)], cancellationToken);
                result.ThrowIfFailed();
                left -= some;
            }
        }
    }

    /// <summary>Deletes the topics that the benchmark created. Returns the first error message, or null.</summary>
    public async Task<string?> DeleteAsync(CancellationToken cancellationToken)
    {
        string? problem = null;
        foreach (var some in _created.Chunk(AtOnce))
        {
            await Task.WhenAll(some.Select(async name =>
            {
                try
                {
                    await client.DeleteAsync(name, cancellationToken);
                }
                catch (Exception failure) when (failure is WalrusException or OperationCanceledException)
                {
                    problem ??= $"topic '{name}' could not be deleted: {failure.Message.ReplaceLineEndings(" ")}";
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

    private async Task<IEnumerable<string>> ListAsync(CancellationToken cancellationToken) =>
        (await client.TopicsAsync(cancellationToken)).Select(static topic => topic.Name);
}
