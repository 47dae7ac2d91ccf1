using System.Collections.Concurrent;
using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Releases;
using Walrus.Protocol;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>A topic for each kind of batch that Walrus creates or rewrites, on single nodes that all clients share.</summary>
public sealed class WalrusTopicSet : IAsyncDisposable
{
    /// <summary>The last release whose placeholders are commit markers without a value.</summary>
    private const string Release = "0.1.1873";

    private static readonly string[] Flags = ["--kafka-rebalance-delay-ms", "0", "--failure-timeout", "10s"];

    private readonly ConcurrentBag<TestCluster> _nodes = [];
    private Task<StoredTopic[]>? _topics;

    public async ValueTask DisposeAsync() => await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));

    /// <summary>Starts the nodes and writes the topics at the first call.</summary>
    internal Task<StoredTopic[]> GetAsync() => _topics ??= CreateAsync();

    /// <summary>Small segments end within transactions and in gaps.</summary>
    private static async Task<StoredTopic> WriteAsync(
        TestCluster node, string name, CompressionType codec = CompressionType.None, bool isTransactional = true, string policy = "delete")
    {
        await using WalrusClient client = node[1].Connect();
        await client.CreateTopicAsync(name, settings: new SettingsPatch { SegmentEntries = new(10) }.WithConfig("cleanup.policy", policy));
        return await TopicWriter.WriteAsync(node.ClientAddress(1), name, codec, isTransactional);
    }

    private static async Task<StoredTopic> CompactAsync(TestCluster node, string name, CompressionType codec, bool isTransactional = true)
    {
        StoredTopic topic = (await WriteAsync(node, name, codec, isTransactional, "compact")).Compacted();
        await WalrusCli.RunAsync("topics", "compact", name, "--addr", topic.Servers);
        await using WalrusClient client = node[1].Connect();
        await Wait.UntilAsync(async () => await client.ReadAsync(name, ReadFrom.Start).CountAsync() == topic.Committed.Count);
        return topic;
    }

    /// <summary>Returns when only the bucket has the topic's records.</summary>
    private static async Task<StoredTopic> TierAsync(TestCluster node)
    {
        StoredTopic topic = await WriteAsync(node, "tiered");
        await using WalrusClient client = node[1].Connect();
        await client.ConfigureAsync(
            topic.Name,
            new SettingsPatch().WithConfig("remote.storage.enable", "true").WithConfig("local.retention.bytes", "0")
                .WithConfig("segment.ms", "1"));
        await Wait.UntilAsync(async () => (await client.DescribeAsync(topic.Name)).Partitions[0].Segments is var segments
            && segments[^1].Base > topic.Markers[^1]
            && segments.SkipLast(1).All(static segment => segment.Count == 0 || segment.Replicas.Count == 0));
        return topic;
    }

    /// <summary>Writes with each of the native protocol's ways to append.</summary>
    private static async Task<StoredTopic> WriteNativelyAsync(TestCluster node)
    {
        const string name = "native";
        await using WalrusClient client = node[1].Connect();
        await client.CreateTopicAsync(name);
        string[] values = [.. Enumerable.Range(0, 12).Select(static number => TopicWriter.ValueOf(name, number))];
        await client.PutBatchAsync(name, [.. values[..5].Select(static value => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(value))]);
        await client.PutAsync(name, values[5]);
        await client.PutAsync(name, new EntryData(values[6]) { Key = "key"u8.ToArray(), Headers = [new("by", "test"u8.ToArray())] });
        await using (WalrusProducer producer = new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(node.ClientAddress(1))] }))
        {
            await Task.WhenAll(values[7..].Select(value => producer.PutAsync(name, new EntryData(value))));
        }

        StoredTopic topic = await ReadNativelyAsync(node, name);
        topic.Committed.Select(static record => record.Value).ShouldBe(values);
        return topic;
    }

    /// <summary>Hidden retries follow each five records. The first ones end a segment, and include a start offset.</summary>
    private static async Task<StoredTopic> RetryAsync(TestCluster node)
    {
        const string name = "retried";
        await using WalrusClient client = node[1].Connect();
        await client.CreateTopicAsync(name, settings: new SettingsPatch { SegmentEntries = new(10) });
        for (int round = 0; round < 2; round++)
        {
            await WalrusCli.RunAsync("groups", "seek", name, "failing", "end", "--addr", node.ClientAddress(1));
            await client.PutBatchAsync(name, [.. Enumerable.Range(0, 5).Select(at => Encoding.UTF8.GetBytes($"{round}-{at}").AsMemory())]);
            await foreach (Delivery job in client.ReceiveAsync(name, "failing"))
            {
                await job.RejectAsync();
            }

            await Wait.UntilAsync(async () => (await client.GroupAsync(name, "failing")).Partitions[0].Lag == 0);
            (await client.RetryDeadLettersAsync(name, "failing")).Republished.ShouldBe(5);
        }

        StoredTopic topic = await ReadNativelyAsync(node, name);
        topic.Committed.Select(static record => record.Offset).ShouldBe([0, 1, 2, 3, 4, 10, 11, 12, 13, 14]);
        return topic with { Markers = [9, 19], IsRewritten = true };
    }

    private static async Task<StoredTopic> ReadNativelyAsync(TestCluster node, string name)
    {
        await using WalrusClient client = node[1].Connect();
        List<ClientRecord> records = await client.ReadAsync(name, ReadFrom.Start).Select(static entry => new ClientRecord(
            0,
            entry.Offset,
            entry.Data.Time!.Value.ToUnixTimeMilliseconds(),
            entry.Data.Key is { } key ? Encoding.UTF8.GetString(key.Span) : ClientRecord.Null,
            entry.Data.Text!,
            string.Join(',', entry.Data.Headers.Select(header => $"{header.Key}={entry.Data.FindHeader(header.Key)}")))).ToListAsync();
        return new StoredTopic(node.ClientAddress(1), name, records);
    }

    private async Task<StoredTopic[]> CreateAsync()
    {
        TestCluster node = await StartAsync(FeatureData.Settings);
        StoredTopic[] local = await Task.WhenAll(
        [
            WriteAsync(node, "plain", isTransactional: false), WriteAsync(node, "aborted"), TierAsync(node), WriteNativelyAsync(node),
            RetryAsync(node), CompactAsync(node, "compacted-plain", CompressionType.None, isTransactional: false),
            .. Enum.GetValues<CompressionType>().Select(codec => CompactAsync(node, $"compacted-{codec}", codec)),
        ]);
        StoredTopic[][] others = await Task.WhenAll(MirrorAsync(node), RestoreAsync(node), PackAsync("lz4"));
        StoredTopic[] written = await Task.WhenAll(local.Concat(others.SelectMany(static topics => topics)).Select(TopicWriter.EndAsync));
        return [.. written, .. await OpenReleaseAsync()];
    }

    private async Task<StoredTopic[]> MirrorAsync(TestCluster target)
    {
        StoredTopic[] topics = await PackAsync("auto", copy: "mirrored");
        await WalrusCli.RunAsync("mirror", "promote", topics[0].Servers, "mirrored-*", "--addr", target.ClientAddress(1));
        return [topics[0], .. topics[1..].Select(topic => topic with { Servers = target.ClientAddress(1), IsRewritten = true })];
    }

    private async Task<StoredTopic[]> RestoreAsync(TestCluster target)
    {
        StoredTopic[] topics = await PackAsync("brotli", copy: "restored");
        string backup = Path.Combine(target.Folder, "backup");
        await WalrusCli.RunAsync("backup", backup, "--addr", topics[0].Servers);
        await WalrusCli.RunAsync(["restore", backup, .. topics[1..].Select(static topic => topic.Name), "--addr", target.ClientAddress(1)]);
        return [topics[0], .. topics[1..].Select(topic => topic with { Servers = target.ClientAddress(1), IsRewritten = true })];
    }

    /// <summary>
    /// Starts a node with pack compression, and returns its topics once they are in packs. The first is read there. With
    /// <paramref name="copy"/>, sources for that kind of copy follow.
    /// </summary>
    private async Task<StoredTopic[]> PackAsync(string codec, string? copy = null)
    {
        TestCluster node = await StartAsync(settings =>
            settings with { JournalFileBytes = 1024 * 1024, JournalFiles = 4, Flags = ["--pack-compression", codec] });
        Task<StoredTopic>[] sources = copy is null ? [] :
        [
            WriteAsync(node, $"{copy}-plain", isTransactional: false), WriteAsync(node, $"{copy}-aborted"),
            WriteAsync(node, $"{copy}-gzip", CompressionType.Gzip), CompactAsync(node, $"{copy}-compacted", CompressionType.None),
        ];
        StoredTopic[] topics = await Task.WhenAll([WriteAsync(node, $"packed-{codec}"), .. sources]);

        // Other records fill the journal, until no file has the first record uncompressed.
        await using WalrusClient client = node[1].Connect();
        await client.CreateTopicAsync("filler");
        await Wait.UntilAsync(async () =>
        {
            await client.PutAsync("filler", new byte[100_000]);
            await using ChildProcess grep = ChildProcess.Start("grep", ["-rqF", topics[0].Committed[0].Value, "node-1"], node.Folder);
            return await grep.WaitForExitAsync() == 1;
        });
        return topics;
    }

    private async Task<StoredTopic[]> OpenReleaseAsync()
    {
        TestCluster node = await ReleasedLevelThreeTests.OpenAsync(Release);
        _nodes.Add(node);
        StoredTopic[] topics = await Task.WhenAll(LevelThreeData.TopicsWithGaps.Keys.Select(name => ReadNativelyAsync(node, name)));
        return [.. topics.Select(static topic => topic with { Markers = LevelThreeData.Markers, IsRewritten = true })];
    }

    private async Task<TestCluster> StartAsync(Func<NodeSettings, NodeSettings> configure)
    {
        // With SegmentEntries, the node checks its segments' sizes often enough for the short writes here.
        TestCluster node = await TestCluster.StartAsync(
            1, settings => configure(settings) with { SegmentEntries = 1_000_000, Flags = [.. configure(settings).Flags, .. Flags] });
        _nodes.Add(node);
        return node;
    }
}
