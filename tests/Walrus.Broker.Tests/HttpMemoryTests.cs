using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Frontends.Http;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>Record pages and live pages use the budget of <c>--client-memory-bytes</c>.</summary>
public sealed class HttpMemoryTests : IDisposable
{
    private const int Records = 16;
    private const string Page = "topics/large/entries?value_bytes=16777216&limit=500";

    /// <summary>JSON escapes the control character, and a segment of the string may end within the surrogate pair.</summary>
    private static readonly string Value = string.Concat(Enumerable.Repeat("abcd\u0001😀", 100_000));

    private readonly TempDirectory _data = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Wait.Timeout };

    public void Dispose()
    {
        _http.Dispose();
        _data.Dispose();
    }

    [Fact]
    public async Task Pages_OfManyReadersOnASmallHeap_ReturnEveryRecordOnce()
    {
        await using NodeProcess node = await StartAsync(Records, Value);

        await Task.WhenAll(Enumerable.Range(0, 24).Select(reader => reader % 2 == 0 ? ReadAllAsync(node) : ReadLiveAsync(node)));

        node.Log.ShouldNotContain(nameof(OutOfMemoryException));
    }

    [Fact]
    public async Task Page_WhoseJsonIsMuchLargerThanItsRecord_ArrivesWhole()
    {
        string value = new('\u0001', 3_000_000);
        await using NodeProcess node = await StartAsync(records: 1, value, "--max-frame-bytes", "4000000");

        JsonNode page = JsonNode.Parse(await _http.GetByteArrayAsync(new Uri($"http://{node.Http}/api/v1/{Page}")))!;

        (page["entries"]![0]!["value"]!["text"]!.GetValue<string>() == value).ShouldBeTrue();
    }

    [Theory]
    [InlineData(Page)]
    [InlineData("live?of=topics%2Flarge%2Fentries%3Fvalue_bytes%3D16777216")]
    public async Task Reader_ThatStallsWhileAnotherWaitsForItsMemory_IsDisconnected(string path)
    {
        // One record exceeds the socket's buffers, because a page may end after its first record.
        string[] flags = ["--client-memory-bytes", "65536", "--idle-frame-timeout", "1s", "--max-frame-bytes", "4000000"];
        await using NodeProcess node = await StartAsync(records: 1, new string('\u0001', 3_000_000), flags);
        using TcpClient stalled = new() { ReceiveBufferSize = 4096 };
        await stalled.ConnectAsync(node.Http);
        NetworkStream stream = stalled.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET /api/v1/{path} HTTP/1.1\r\nHost: {node.Http}\r\n\r\n"));
        await stream.ReadExactlyAsync(new byte[2048]).Soon();

        JsonNode page = JsonNode.Parse(await _http.GetStringAsync(new Uri($"http://{node.Http}/api/v1/topics/large/entries")))!;

        page["entries"]!.AsArray().ShouldNotBeEmpty();
        await Should.ThrowAsync<IOException>(stream.CopyToAsync(Stream.Null).Soon());
    }

    [Fact]
    public async Task Reader_ThatStallsWithAllOfItsMemory_DelaysNoConsumer()
    {
        string[] flags = ["--client-memory-bytes", "65536", "--idle-frame-timeout", "1h", "--max-frame-bytes", "4000000"];
        await using NodeProcess node = await StartAsync(records: 1, new string('\u0001', 3_000_000), flags);
        using TcpClient stalled = new() { ReceiveBufferSize = 4096 };
        await stalled.ConnectAsync(node.Http);
        await stalled.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET /api/v1/{Page} HTTP/1.1\r\nHost: {node.Http}\r\n\r\n"));
        await stalled.GetStream().ReadExactlyAsync(new byte[2048]).Soon();

        using RawConnection consumer = await RawConnection.ConnectAsync(node.Client);

        (await consumer.AskAsync("GET large")).ShouldStartWith("OK \u0001");
    }

    [Fact]
    public async Task LivePage_WithTooManyDocuments_IsRejected()
    {
        await using NodeProcess node = await StartAsync(records: 0, Value);
        string query = string.Join('&', Enumerable.Repeat("of=topics", ConsoleEndpoints.LiveDocumentsMax + 1));

        using HttpResponseMessage response = await _http.GetAsync(new Uri($"http://{node.Http}/api/v1/live?{query}"));

        (await response.Content.ReadAsStringAsync()).ShouldMention("at most 8 documents");
    }

    private async Task<NodeProcess> StartAsync(int records, string value, params string[] flags)
    {
        NodeProcess node = await NodeProcess.StartAsync(new NodeSettings(_data.Path)
        {
            Flags = flags,
            Variables = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{256 << 20:X}" },
        });
        using RawConnection client = await RawConnection.ConnectAsync(node.Client);
        await client.AskAsync("REGISTER large");
        for (int record = 0; record < records; record++)
        {
            (await client.AskAsync($"PUT large {value}")).ShouldBe("OK");
        }

        return node;
    }

    private async Task ReadAllAsync(NodeProcess node)
    {
        for (long next = 0; next < Records;)
        {
            JsonNode page = JsonNode.Parse(await _http.GetByteArrayAsync(new Uri($"http://{node.Http}/api/v1/{Page}&from={next}")))!;
            next += CheckRecords(page, next);
            page["next"]!.GetValue<long>().ShouldBe(next);
        }
    }

    private async Task ReadLiveAsync(NodeProcess node)
    {
        const string Data = "data: ";
        Uri live = new($"http://{node.Http}/api/v1/live?of={Uri.EscapeDataString(Page)}");
        using StreamReader events = new(await _http.GetStreamAsync(live));
        string line = "";
        while (!line.StartsWith(Data, StringComparison.Ordinal))
        {
            line = (await events.ReadLineAsync().Soon()).ShouldNotBeNull();
        }

        CheckRecords(JsonNode.Parse(line[Data.Length..])!, from: 0);
    }

    private static int CheckRecords(JsonNode page, long from)
    {
        JsonArray entries = page["entries"]!.AsArray();
        entries.ShouldNotBeEmpty();
        for (int index = 0; index < entries.Count; index++)
        {
            entries[index]!["offset"]!.GetValue<long>().ShouldBe(from + index);
            (entries[index]!["value"]!["text"]!.GetValue<string>() == Value).ShouldBeTrue();
        }

        return entries.Count;
    }
}
