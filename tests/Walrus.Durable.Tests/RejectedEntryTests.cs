using System.Text;
using Confluent.Kafka;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Durable.Kafka;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Durable.Tests;

/// <summary>An entry fails only for its own fault, and is then kept.</summary>
public sealed class RejectedEntryTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private const int Count = 60;

    private readonly TempDirectory _folder = new();
    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync();
        _client = new WalrusClient(new WalrusClientOptions { Address = _broker.Address });
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("walrus", "none")]
    [InlineData("walrus", "size")]
    [InlineData("walrus", "request size")]
    [InlineData("walrus", "key")]
    [InlineData("walrus", "time")]
    [InlineData("kafka", "none")]
    [InlineData("kafka", "size")]
    [InlineData("kafka", "request size")]
    [InlineData("kafka", "key")]
    [InlineData("kafka", "time")]
    public async Task Backlog_WithInvalidEntriesAndASmallBatchLimit_DeliversTheValidOnesOnceInOrder(string protocol, string fault)
    {
        await CreateTopicAsync("cleanup.policy=compact", "max.message.bytes=20000");
        int[] invalid = fault == "none" ? [] : [0, 30, 31, Count - 1];
        await WriteOfflineAsync(Enumerable.Range(0, Count).Select(number => Entry(number, invalid.Contains(number) ? fault : "none")));

        await using DurableProducer producer = await OpenAsync(protocol);
        Exception? failure = await Record.ExceptionAsync(() => producer.FlushAsync().Soon());

        (failure?.ShouldBeOfType<EntriesRejectedException>().Count ?? 0).ShouldBe(invalid.Length);
        (await ReadKeysAsync()).ShouldBe(Enumerable.Range(0, Count).Except(invalid).Select(static number => $"{number}"));
        (await producer.ReadRejectedAsync().ToListAsync()).Select(static entry => (int)entry.Number).ShouldBe(invalid);
        (producer.Waiting, producer.Rejected).ShouldBe((0, invalid.Length));
    }

    [Fact]
    public async Task RejectedEntries_AfterARestart_AreKeptUntilDeleted()
    {
        await CreateTopicAsync("max.message.bytes=20000");
        EntryData large = new(new string('x', 30_000)) { Key = "0"u8.ToArray(), Headers = [new("by", "test"u8.ToArray())] };
        await using (DurableProducer first = await OpenAsync("walrus"))
        {
            await first.PutAsync(Topic, large, partition: 0);
            await first.PutAsync(Topic, Entry(1, "none"));
            await first.PutAsync(Topic, Entry(2, "size"));
            await Should.ThrowAsync<EntriesRejectedException>(() => first.FlushAsync().Soon());
        }

        await using (DurableProducer second = await OpenAsync("walrus"))
        {
            (await Should.ThrowAsync<EntriesRejectedException>(() => second.FlushAsync().Soon())).Count.ShouldBe(2);
            second.Problem.ShouldNotBeNull().ShouldMention("ReadRejectedAsync", "max.message.bytes");
            RejectedEntry kept = await second.ReadRejectedAsync().FirstAsync();
            (kept.Topic, kept.Partition, kept.Data.Text, kept.Data.FindHeader("by")).ShouldBe((Topic, 0, large.Text, "test"));
            kept.Reason.ShouldMention("20000");
            RejectedEntry newer = await second.ReadRejectedAsync().LastAsync();
            await Should.ThrowAsync<InvalidOperationException>(() => second.DeleteRejectedAsync(newer));
            await second.DeleteRejectedAsync(kept);
            second.Rejected.ShouldBe(1);
        }

        await _client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("max.message.bytes", "100000"));
        await using DurableProducer third = await OpenAsync("walrus");
        await foreach (RejectedEntry entry in third.ReadRejectedAsync())
        {
            await third.PutAsync(entry.Topic, entry.Data, entry.Partition);
            await third.DeleteRejectedAsync(entry);
        }

        await third.FlushAsync().Soon();
        (await ReadKeysAsync()).ShouldBe(["1", "2"]);
        (third.Rejected, third.Problem).ShouldBe((0, null));
    }

    [Fact]
    public async Task Flush_AfterPutsThatWereNotAwaited_CoversThem()
    {
        await CreateTopicAsync("max.message.bytes=20000");
        await using DurableProducer producer = await OpenAsync("walrus");
        Task[] puts = [producer.PutAsync(Topic, Entry(0, "none")).AsTask(), producer.PutAsync(Topic, Entry(1, "size")).AsTask()];

        await Should.ThrowAsync<EntriesRejectedException>(() => producer.FlushAsync().Soon());

        await Task.WhenAll(puts);
        (await ReadKeysAsync()).ShouldBe(["0"]);
    }

    [Fact]
    public async Task Entry_StoredBeforeACrashAndInvalidAfterIt_IsNeitherRejectedNorDuplicated()
    {
        await CreateTopicAsync();
        await using (DurableProducer first = await OpenAsync("walrus"))
        {
            await first.PutAsync(Topic, Entry(0, "none"));
            await first.FlushAsync().Soon();
        }

        // Another copy of the local log delivers the entries, so this one lacks their checkpoint.
        await WriteOfflineAsync([Entry(1, "size"), Entry(2, "none")]);
        using TempDirectory copy = new();
        foreach (string file in Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories))
        {
            string target = copy.File(Path.GetRelativePath(_folder.Path, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        await using (DurableProducer crashed = await DurableProducer.OpenAsync(new() { Directory = copy.Path, Address = _broker.Address }))
        {
            await crashed.FlushAsync().Soon();
        }

        await _client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("max.message.bytes", "20000"));
        await using DurableProducer next = await OpenAsync("walrus");
        await next.PutAsync(Topic, Entry(3, "none"));
        await next.FlushAsync().Soon();

        (await ReadKeysAsync()).ShouldBe(["0", "1", "2", "3"]);
        next.Rejected.ShouldBe(0);
    }

    [Fact]
    public async Task Entry_ForAScheduleWithoutItsTarget_WaitsAndIsNotRejected()
    {
        await CreateTopicAsync();
        await _client.CreateScheduleAsync(Topic);
        await _client.DeleteAsync(Topic);
        await using DurableProducer producer = await OpenAsync("walrus");

        await producer.PutAsync($"{Topic}.later", Entry(0, "none"));
        await Wait.UntilAsync(() => producer.Problem is not null);

        (producer.Waiting, producer.Rejected).ShouldBe((1, 0));
        await CreateTopicAsync();
        await producer.FlushAsync().Soon();
        producer.Rejected.ShouldBe(0);
    }

    [Fact]
    public async Task Put_WhoseBufferIsReusedBeforeTheAwait_StoresEachEntry()
    {
        await using DurableProducer producer = await OpenAsync("walrus");
        byte[] buffer = new byte[1];
        List<Task> puts = [];
        for (int number = 0; number < Count; number++)
        {
            buffer[0] = (byte)number;
            puts.Add(producer.PutAsync(Topic, new EntryData(buffer) { Key = buffer, Headers = [new("copy", buffer)] }).AsTask());
        }

        await Task.WhenAll(puts).Soon();
        await producer.FlushAsync().Soon();

        List<EntryData> stored = await _client.ReadAsync(Topic, ReadFrom.Start).Select(static entry => entry.Data).ToListAsync();
        stored.Select(static data => (data.Key!.Value.Span[0], data.Value!.Value.Span[0], data.Headers[0].Value!.Value.Span[0]))
            .ShouldBe(Enumerable.Range(0, Count).Select(static number => ((byte)number, (byte)number, (byte)number)));
    }

    private static EntryData Entry(int number, string fault) => new(new byte[fault switch
    {
        "size" => 30_000,
        "request size" => 2_000_000,
        _ => 500,
    }])
    {
        Key = fault == "key" ? default(ReadOnlyMemory<byte>?) : Encoding.ASCII.GetBytes($"{number}"),
        Time = fault == "time" ? TimeProvider.System.GetUtcNow().AddDays(1) : null,
    };

    private Task CreateTopicAsync(params string[] configs) => _client.CreateTopicAsync(
        Topic,
        settings: configs.Select(static config => config.Split('='))
            .Aggregate(new SettingsPatch(), static (settings, config) => settings.WithConfig(config[0], config[1])));

    /// <summary>Writes the entries without forwarding them, so that they are later sent in full batches.</summary>
    private async Task WriteOfflineAsync(IEnumerable<EntryData> entries)
    {
        await using Outbox.EntryStore store =
            await Outbox.EntryStore.OpenAsync(new DurableProducerOptions { Directory = _folder.Path }, CancellationToken.None);
        await Task.WhenAll(entries.Select(entry => store.AppendAsync(new TopicName(Topic), entry, null, CancellationToken.None).AsTask()));
    }

    private Task<DurableProducer> OpenAsync(string protocol)
    {
        DurableProducerOptions options = new() { Directory = _folder.Path, Address = _broker.Address };
        return protocol == "kafka"
            ? DurableKafka.OpenAsync(options, new ClientConfig { BootstrapServers = _broker.Address })
            : DurableProducer.OpenAsync(options);
    }

    private async Task<List<string>> ReadKeysAsync() => await _client.ReadAsync(Topic, ReadFrom.Start)
        .Select(static entry => Encoding.ASCII.GetString(entry.Data.Key!.Value.Span)).ToListAsync();
}
