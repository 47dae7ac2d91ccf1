using System.Text;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Broker.Tests.Queues;

/// <summary>The topic <c>jobs</c>, its group <c>workers</c> and the dead-letter topic <c>dead</c>.</summary>
internal static class Jobs
{
    public const string Topic = "jobs";
    public const string Group = "workers";
    public const string Dead = "dead";
    public const string DeadLetters = "errors.deadletterqueue.topic.name=dead";
    public const string NoBackoff = "walrus.share.backoff.ms=0";
    public const string Accepts = "errors.deadletterqueue.group.enable";

    public static IReadOnlyList<WalrusTopic> Topics { get; } =
        [new(Topic), new(Dead) { Settings = new Dictionary<string, string> { [Accepts] = "true" } }];

    public static WalrusClient Connect(string address) => new(new WalrusClientOptions { Address = address });

    public static Task SetAsync(this WalrusClient client, params string[] configs) =>
        client.ConfigureGroupAsync(Group, configs.Select(one => one.Split('=')).ToDictionary(one => one[0], string? (one) => one[1]));

    public static Task AddAsync(this WalrusClient client, params string[] values) =>
        client.PutBatchAsync(Topic, [.. values.Select(Encoding.UTF8.GetBytes)]);

    public static Task<IReadOnlyList<Delivery>> NextAsync(this WalrusClient client) =>
        client.ReceiveBatchAsync(Topic, Group, 10, TimeSpan.FromHours(1));

    public static Task<List<EntryData>> ReadAllAsync(this WalrusClient client, string topic) =>
        client.TakeAsync(topic, $"{Guid.NewGuid()}", new() { IsWhole = true }).Select(one => one.Data).ToListAsync().AsTask();

    /// <summary>Rewinds a queue, and takes all records that it sees, with its retries.</summary>
    public static async Task<List<EntryData>> ReplayAsync(this WalrusClient client, string topic = Topic, string group = Group)
    {
        await client.SeekGroupAsync(topic, group, SeekPlace.Start);
        return await client.TakeAsync(topic, group, new() { IsWhole = true }).Select(one => one.Data).ToListAsync();
    }

    public static Task UntilAsync(this WalrusClient client, Func<GroupPartitionDocument, bool> holds) =>
        Wait.UntilAsync(async () => holds((await client.GroupAsync(Topic, Group)).Partitions[0]));
}
