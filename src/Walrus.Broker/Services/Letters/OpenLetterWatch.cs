using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Services;

/// <summary>
/// Keeps the count of open letters current for the queues that this node coordinates. A deleted letter can be reported only if it was
/// counted before, so the count must not wait for a metrics request.
/// </summary>
internal sealed partial class OpenLetterWatch(
    IClusterView view, DataPlane data, OpenLetterCounter counter, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly TriggeredLoop _loop = new(Interval, time);

    /// <summary>Requests a count, because letters have been written.</summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _loop.RunAsync(CountAllAsync, Pause, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    private async ValueTask CountAllAsync(CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        foreach (QueueProgressSummary group in data.OwnedGroups)
        {
            if (state.FindTopic(group.Topic) is { } topic && LetterQueue.Find(state, topic, group.Name.Value) is { } queue)
            {
                await CountAsync(queue).WaitAsync(cancellationToken);
            }
        }
    }

    private async Task CountAsync(LetterQueue queue)
    {
        if (await counter.IsCurrentAsync(queue))
        {
            return;
        }

        // After a failure the count is still not current, so the next iteration repeats it.
        Result<OpenLetterCount[]> counts = await counter.CountAsync(queue);
        if (counts.Error is null)
        {
            long open = counts.Value.Sum(static partition => partition.Count);
            LogCounted(queue.Group, open, queue.Letters.Name);
        }
    }

    [LoggerMessage(2317, LogLevel.Debug, "Group {Group} has {Count} open dead letters in {Topic}")]
    private partial void LogCounted(string group, long count, TopicName topic);
}
