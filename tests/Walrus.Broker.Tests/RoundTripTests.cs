using Walrus.Client;

namespace Walrus.Broker.Tests;

/// <summary>Every way to write an entry against every way to read it: bytes, null and empty values, keys and headers.</summary>
public sealed class RoundTripTests(RoundTripTests.SharedBroker shared) : IClassFixture<RoundTripTests.SharedBroker>
{
    private static readonly EntryData[] Entries =
    [
        new("two herrings"),
        new(""),
        new(new byte[] { 0, 0xFF, 0xC3, 0x28, 10 }),
        new(),
        new("with a key") { Key = "42"u8.ToArray() },
        new("with headers") { Key = "42"u8.ToArray(), Headers = [new("trace", "a=b"u8.ToArray()), new("trace", "c"u8.ToArray())] },
        new() { Key = "42"u8.ToArray() },
    ];

    public static TheoryData<string> Writers() => [.. Speaker.All.Keys];

    [Theory]
    [MemberData(nameof(Writers))]
    public async Task Entries_WrittenByOne_AreTheSameToAllReaders(string writer)
    {
        Speaker from = Speaker.All[writer];
        string topic = writer.Replace(' ', '-');
        EntryData[] entries =
        [
            .. Entries.Where(entry =>
                !from.IsText || entry is { Key: null, Text: { } text } && !text.Contains('\uFFFD', StringComparison.Ordinal)),
        ];
        await using (WalrusClient client = new(new WalrusClientOptions { Address = shared.Broker.Address }))
        {
            await client.RegisterAsync(topic);
        }

        await from.WriteAsync(shared.Broker.Address, topic, entries);

        SomeEntry[] written = [.. entries.Select(entry => SomeEntry.Of(entry.Value, entry.Key, entry.Headers))];
        foreach ((string reader, Speaker to) in Speaker.All)
        {
            (await to.ReadAsync(shared.Broker.Address, topic, entries.Length))
                .ShouldBe(to.IsText ? written.Select(entry => entry.AsText()) : written, reader);
        }
    }

    /// <summary>One broker for all writers, each with a topic of its own.</summary>
    public sealed class SharedBroker : IAsyncLifetime
    {
        public WalrusBroker Broker { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Broker = await WalrusBroker.StartAsync();

        public async ValueTask DisposeAsync() => await Broker.DisposeAsync();
    }
}
