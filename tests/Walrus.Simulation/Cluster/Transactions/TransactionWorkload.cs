using System.Text;
using System.Text.Json.Nodes;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Simulation.Cluster;

/// <summary>Runs transactional applications of both transaction versions, and readers of both protocols.</summary>
internal sealed class TransactionWorkload(ClusterWorld world) : IWorkload
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(90);
    private static readonly string[] Ids = ["classic", "bumping"];

    private readonly TransactionOracle _oracle = new(world);
    private readonly List<Task> _clients = [];
    private bool _isStopped;

    public void Start()
    {
        Array.ForEach(Ids, id => _clients.Add(world.WatchAsync(SuperviseAsync(id))));
        Array.ForEach(TransactionPlan.Topics, topic => _clients.Add(world.WatchAsync(ReadAsync(topic))));
        _clients.Add(world.WatchAsync(new BackupCutCheck(world, Ids).RunAsync(() => _isStopped)));
    }

    /// <summary>After the faults have ended, every transaction must end without its producer. The output is then checked.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        await world.UntilAsync(
            () => _clients.TrueForAll(client => client.IsCompleted), "the transactional clients to finish", DrainTimeout);
        await Task.Delay(TimeSpan.FromSeconds(2), world.Clock); // Delayed requests arrive, and may start transactions.
        Task judged = world.WatchAsync(JudgeAsync());
        if (await Task.WhenAny(judged, Task.Delay(TimeSpan.FromSeconds(30), world.Clock)) != judged)
        {
            throw new ClusterViolationException("NoTransactionHangs", "a transaction is still open long after its timeout.");
        }
    }

    /// <summary>Replaces an instance when it is fenced, and sometimes while it still runs.</summary>
    private async Task SuperviseAsync(string id)
    {
        while (!_isStopped)
        {
            bool isReplaced = false;
            bool keepsRunning = world.Loop.Random.Chance(500);
            TransactionalProcessor processor = new(world, _oracle, id, bumpsEpoch: id == Ids[1]);
            Task instance = world.WatchAsync(processor.RunAsync(() => _isStopped || (isReplaced && !keepsRunning)));
            _clients.Add(instance);
            _ = await Task.WhenAny(instance, Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(500, 6_000)), world.Clock));
            isReplaced = true;
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, 200)), world.Clock);
        }
    }

    /// <summary>Reads near the end and from any earlier offset, with any size, on any node.</summary>
    private async Task ReadAsync(string topic)
    {
        DelayingConnection connection = new(world, $"reader of {topic}", delayedPerMille: 100);
        for (long reached = 0; !_isStopped; await connection.PauseAsync(100))
        {
            long from = world.Loop.Random.Chance(600) ? reached : world.Loop.Random.Between(0, (int)reached);
            int bytes = world.Loop.Random.Pick([1, 300, 100_000]);
            VisibleRange? read = world.Loop.Random.Chance(500)
                ? await FetchAsync(connection, topic, from, bytes) : await ReadNativelyAsync(topic, from, bytes);
            reached = Math.Max(reached, read?.To ?? 0);
            long sentAt = world.Loop.Now;
            if (await connection.SendAsync(EndOffset(topic, isStable: true)) is { } response && response.Error() == KafkaError.None)
            {
                _oracle.StableOffset(topic, response.Partition().Number("offset"), sentAt);
            }
        }
    }

    /// <summary>Fetches with <c>read_committed</c>, and drops aborted batches as Kafka's consumers do.</summary>
    private async Task<VisibleRange?> FetchAsync(DelayingConnection connection, string topic, long from, int bytes)
    {
        KafkaRequest fetch = KafkaMessages.Fetch(topic, from, waitMs: 100);
        (fetch.Fields["isolation"], fetch.Fields.Partition()["maxBytes"]) = (1, bytes);
        if (await connection.SendAsync(fetch) is not { } response || response.Error() != KafkaError.None)
        {
            return null;
        }

        Queue<JsonNode> aborted = new(response.Partition().Items("aborted").OrderBy(transaction => transaction.Number("first")));
        HashSet<long> hidden = [];
        List<(long, string)> records = [];
        long next = from;
        foreach (JsonNode batch in response.Partition().Items("records"))
        {
            next = batch.Number("base") + batch.Number("last") + 1;
            while (aborted.TryPeek(out JsonNode? first) && first.Number("first") < next)
            {
                _ = hidden.Add(aborted.Dequeue().Number("producer"));
            }

            long producer = batch["producer"] is null ? -1 : batch.Number("producer");
            if (batch["end"]?.ToString() == "abort")
            {
                _ = hidden.Remove(producer);
            }
            else if (batch["attributes"] is null || !hidden.Contains(producer))
            {
                records.AddRange(batch.Items("records").Select(record => (record.Number("offset"), record.Text("v"))));
            }
        }

        return Observed(new VisibleRange(topic, from, next, records));
    }

    private async Task<VisibleRange?> ReadNativelyAsync(string topic, long from, int bytes)
    {
        PartitionId partition = world.Oracle.Metadata.Newest.FindTopic(new TopicName(topic))!.PartitionId(0);
        PartitionRead? read = world.Any() is not { HasEntered: true } any ? null : await any.AskAsync(
            node => node.Reader.ReadAsync(partition, new Offset(from), bytes, CancellationToken.None), world.Clock, DrainTimeout);
        return read switch
        {
            { Status: PartitionReadStatus.AtEnd, Next: var next } => Observed(new VisibleRange(topic, from, next.Value, [])),
            { Status: PartitionReadStatus.Entries, Entries: [.., var last] entries } => Observed(new VisibleRange(
                topic, from, last.Offset.Value + 1,
                [.. entries.Select(entry => (entry.Offset.Value, Encoding.UTF8.GetString(entry.Value.Span)))])),
            _ => null,
        };
    }

    private async Task JudgeAsync()
    {
        DelayingConnection connection = new(world, "judge", delayedPerMille: 0);
        Dictionary<string, long> inputs = [];
        foreach (string id in Ids)
        {
            inputs[id] = await TransactionalProcessor.FetchOffsetAsync(connection, id, requiresStable: true);
        }

        foreach (string topic in TransactionPlan.Topics)
        {
            long end = (await connection.SendUntilFinalAsync(EndOffset(topic, isStable: false))).Partition().Number("offset");
            while ((await connection.SendUntilFinalAsync(EndOffset(topic, isStable: true))).Partition().Number("offset") < end)
            {
                await connection.PauseAsync(500);
            }

            List<(long, string)> records = [];
            for (long next = 0; next < end; await connection.PauseAsync(10))
            {
                VisibleRange? read = await FetchAsync(connection, topic, next, bytes: 100_000);
                records.AddRange(read?.Records ?? []);
                next = read?.To ?? next;
            }

            _oracle.Judge(new VisibleRange(topic, 0, end, records), inputs);
        }

        world.Trace?.Note("judge", $"committed inputs: {string.Join(' ', inputs)}");
    }

    private VisibleRange Observed(VisibleRange range)
    {
        _oracle.Read(range);
        return range;
    }

    private static KafkaRequest EndOffset(string topic, bool isStable)
    {
        KafkaRequest request = KafkaMessages.LatestOffset(topic);
        request.Fields["isolation"] = isStable ? 1 : 0;
        return request;
    }
}
