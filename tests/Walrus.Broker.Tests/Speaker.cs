using System.Net;
using System.Text;
using System.Text.Json;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Broker.Tests;

/// <summary>A way to write entries to a broker and to read them back.</summary>
internal abstract class Speaker
{
    /// <summary>By the names that tests have for them.</summary>
    public static IReadOnlyDictionary<string, Speaker> All { get; } = new Dictionary<string, Speaker>
    {
        ["client"] = new LibrarySpeaker(),
        ["producer and group"] = new GroupSpeaker(),
        ["text"] = new TextSpeaker(),
        ["kafka"] = new KafkaSpeaker(),
        ["walrus-cli"] = new ProgramSpeaker(),
    };

    /// <summary>True when it knows values only.</summary>
    public virtual bool IsText => false;

    public abstract Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries);

    public abstract Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count);

    protected static SomeEntry Of(EntryData data) => SomeEntry.Of(data.Value, data.Key, data.Headers);

    private sealed class LibrarySpeaker : Speaker
    {
        public override async Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries)
        {
            await using WalrusClient client = new(new WalrusClientOptions { Address = address });
            for (int index = 0; index < entries.Count; index++)
            {
                (await client.PutAsync(topic, entries[index])).ShouldBe(new ProducedEntry(0, index));
            }
        }

        public override async Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count)
        {
            await using WalrusClient client = new(new WalrusClientOptions { Address = address });
            List<SomeEntry> read = [];
            await foreach (LogEntry entry in client.ReadAsync(topic, ReadFrom.Start))
            {
                read.Add(Of(entry.Data));
            }

            return read;
        }
    }

    private sealed class GroupSpeaker : Speaker
    {
        public override async Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries)
        {
            await using WalrusProducer producer = new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(address)] });
            await Task.WhenAll(entries.Select(entry => producer.PutAsync(topic, entry)));
        }

        public override async Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count)
        {
            await using WalrusClient client = new(new WalrusClientOptions { Address = address });
            List<SomeEntry> read = [];
            await foreach (Delivery delivery in client.ReceiveAsync(topic, "readers", new GroupOptions { IsWhole = true }))
            {
                read.Add(Of(delivery.Data));
                await delivery.AckAsync();
            }

            return read;
        }
    }

    private sealed class TextSpeaker : Speaker
    {
        public override bool IsText => true;

        public override async Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries)
        {
            using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(address));
            foreach (EntryData entry in entries)
            {
                (await connection.AskAsync($"PUT {topic} {entry.Text}")).ShouldBe("OK");
            }
        }

        public override async Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count)
        {
            using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(address));
            List<SomeEntry> read = [];
            while (true)
            {
                await connection.SendAsync($"GET {topic}");
                byte[] answer = (await connection.ReceiveBytesAsync())!;
                if (answer.AsSpan().SequenceEqual("EMPTY"u8))
                {
                    return read;
                }

                read.Add(SomeEntry.Of(answer.AsMemory("OK ".Length)));
            }
        }
    }

    private sealed class KafkaSpeaker : Speaker
    {
        public override async Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries)
        {
            using IProducer<byte[]?, byte[]?> producer =
                new ProducerBuilder<byte[]?, byte[]?>(new ProducerConfig { BootstrapServers = address }).Build();
            foreach (EntryData entry in entries)
            {
                Headers headers = [];
                foreach ((string name, ReadOnlyMemory<byte>? value) in entry.Headers)
                {
                    headers.Add(name, value?.ToArray());
                }

                await producer.ProduceAsync(
                    topic, new Message<byte[]?, byte[]?> { Key = entry.Key?.ToArray(), Value = entry.Value?.ToArray(), Headers = headers });
            }
        }

        public override Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count) =>
            Task.Run<IReadOnlyList<SomeEntry>>(() =>
            {
                using IConsumer<byte[]?, byte[]?> consumer =
                    new ConsumerBuilder<byte[]?, byte[]?>(new ConsumerConfig { BootstrapServers = address, GroupId = "readers" }).Build();
                consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
                List<SomeEntry> read = [];
                while (read.Count < count && consumer.Consume(Wait.Timeout) is { } result)
                {
                    read.Add(
                        SomeEntry.Of(
                            Memory(result.Message.Value),
                            Memory(result.Message.Key),
                            result.Message.Headers.Select(header => KeyValuePair.Create(header.Key, Memory(header.GetValueBytes())))));
                }

                return read;

                static ReadOnlyMemory<byte>? Memory(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;
            });
    }

    private sealed class ProgramSpeaker : Speaker
    {
        public override async Task WriteAsync(string address, string topic, IReadOnlyList<EntryData> entries)
        {
            foreach (EntryData entry in entries)
            {
                List<string> arguments = ["put", topic, entry.Value is null ? "--null" : "-"];
                arguments.AddRange(entry.Key is { } key ? ["--key", Encoding.UTF8.GetString(key.Span)] : []);
                arguments.AddRange(
                    entry.Headers.SelectMany(header =>
                        new[] { "--header", $"{header.Key}={Encoding.UTF8.GetString(header.Value!.Value.Span)}" }));
                (await RunAsync(address, entry.Value.GetValueOrDefault(), arguments)).ShouldBe("OK\n");
            }
        }

        public override async Task<IReadOnlyList<SomeEntry>> ReadAsync(string address, string topic, int count)
        {
            string lines = await RunAsync(address, default, ["export", topic, "--output", "json"]);
            return
            [
                .. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line => Parse(JsonElement.Parse(line))),
            ];
        }

        private static SomeEntry Parse(JsonElement entry) => SomeEntry.Of(
            BytesOf(entry, "value"),
            BytesOf(entry, "key"),
            entry.TryGetProperty("headers", out JsonElement headers)
                ? headers.EnumerateArray()
                    .Select(static header => KeyValuePair.Create(header.GetProperty("name").GetString()!, BytesOf(header, "value")))
                : []);

        private static ReadOnlyMemory<byte>? BytesOf(JsonElement entry, string name) =>
            entry.TryGetProperty(name + "_base64", out JsonElement coded) ? coded.GetBytesFromBase64()
            : entry.TryGetProperty(name, out JsonElement text) && text.GetString() is { } words ? Encoding.UTF8.GetBytes(words)
            : default(ReadOnlyMemory<byte>?);

        private static Task<string> RunAsync(string address, ReadOnlyMemory<byte> input, IEnumerable<string> arguments) =>
            WalrusCli.RunAsync(input, [.. arguments, "--addr", address]);
    }
}
