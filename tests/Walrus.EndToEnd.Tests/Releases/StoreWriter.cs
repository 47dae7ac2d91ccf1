using System.Globalization;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Has a build of <c>walrus</c> write a store with something of everything that a store may hold: sealed segments, packs, moved cursors,
/// groups with gaps, producers, a deleted topic, a kill in the middle of writes, and, of three nodes, one that was not there in the end. It
/// speaks the client protocol only, so any build can do it.
/// </summary>
internal static class StoreWriter
{
    /// <summary>Every seventh entry of <c>events</c> is large: files of the journal fill up, and are packed.</summary>
    private const int LargeBytes = 40_000;

    public static NodeSettings Settings(NodeSettings settings) =>
        settings with { JournalFileBytes = 1024 * 1024, JournalFiles = 2, SegmentEntries = 60 };

    /// <summary>Writes, kills all nodes, and gives what is to be asked of every later build.</summary>
    /// <param name="cluster">Freshly started.</param>
    public static async Task<string> WriteAsync(TestCluster cluster)
    {
        string producer;
        string receipt;
        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            foreach (string request in (string[])
            [
                "REGISTER events", "REGISTER wide 3", "REGISTER orders", "REGISTER storm", "REGISTER trimmed", "REGISTER gone",
                "PUT gone 1",
            ])
            {
                await talk.DoAsync(request);
            }

            await talk.DoAsync("""CONFIGURE orders {"segment_entries": 25, "retention_age": 3153600000000, "acks": "quorum"}""");
            producer = (await talk.DoAsync("PRODUCER")).Split(' ')[1];
            await EventsAsync(talk, 0, 150);
            await ManyAsync(talk, "PUT wide", 0, 60);
            await ManyAsync(talk, "PUT trimmed", 0, 130);
            await ProduceAsync(talk, producer, 0, 20);
            await TimesAsync(talk, "GET events", 70);
            await TimesAsync(talk, "GET wide", 25);

            // Acknowledged above the position: 0, 2 and 3 are still out.
            string[] received = (await talk.DoAsync("RECEIVE orders billing 43200000 9")).Split('\n');
            receipt = Receipt(received, 2);
            await talk.DoAsync(
                $"ACK orders billing {string.Join(' ', new[] { 1, 4, 5, 6, 7, 8 }.Select(offset => Receipt(received, offset)))}");
            await talk.DoAsync("TAKE orders audit 13");
            await talk.DoAsync("SEEK wide everywhere 7 1");
            await talk.DoAsync("TAKE events first 5");
        }

        await KillUnderWritesAsync(cluster);
        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await EventsAsync(talk, 150, 250);
            await ProduceAsync(talk, producer, 20, 40);
            await TimesAsync(talk, "GET events", 20);
            await TimesAsync(talk, "GET orders", 11);
            await talk.DoAsync("TAKE orders audit 4");
            await talk.DoAsync("DELETE gone");
            await talk.DoAsync("TRIM trimmed 2");
        }

        if (cluster.Running.Count > 1)
        {
            await cluster.StrongAsync();
            await cluster.KillAsync(cluster.Running[^1]);
        }

        using (StoreTalk talk = await StoreTalk.ConnectAsync(cluster))
        {
            await EventsAsync(talk, 250, 270);
            await ManyAsync(talk, "PUT wide", 60, 70);
            await ProduceAsync(talk, producer, 40, 44);
            await TimesAsync(talk, "GET events", 5);
        }

        await cluster.KillAsync(cluster.Running);
        return Questions(producer, receipt);
    }

    private static string Questions(string producer, string receipt) => $"""
        == What was written
        > TOPICS
        > FETCH* events 0
        > FETCH* wide 0
        > FETCH* wide 1
        > FETCH* wide 2
        > FETCH* orders 0
        > FETCH* storm 0
        > FETCH* trimmed 0
        > GET gone
        > GROUPS events
        > GROUPS wide
        > GROUPS orders

        == Where consumers are
        > GROUP events first
        > GROUP wide everywhere
        > GROUP orders billing
        > GROUP orders audit
        > GET events
        > GET orders
        > GET* wide
        > TAKE orders audit
        > ACK orders billing {receipt}
        > TAKE orders billing 9
        > GROUP orders billing

        == A producer that sends its last batches again, and goes on
        > PRODUCE orders 0 {producer} 0 42 2 42
        > PRODUCE orders 0 {producer} 0 43 2 43
        > PRODUCE orders 0 {producer} 0 45 2 45
        > PRODUCE orders 0 {producer} 0 44 2 44
        > PRODUCER
        < OK @ 0
        > PRODUCE orders 0 @ 0 0 5 fresh
        > PUT events new
        > DESCRIBE orders
        < @@"settings":null@@

        """.Replace("@@\"settings\":null@@", "{\"settings\":null}", StringComparison.Ordinal)
            .Replace("@", "{fresh}", StringComparison.Ordinal);

    private static async Task EventsAsync(StoreTalk talk, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            await talk.DoAsync(
                string.Create(CultureInfo.InvariantCulture, $"PUT events {i}{(i % 7 == 0 ? " " + new string('x', LargeBytes) : "")}"));
        }
    }

    private static async Task ManyAsync(StoreTalk talk, string request, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            await talk.DoAsync(string.Create(CultureInfo.InvariantCulture, $"{request} {i}"));
        }
    }

    private static async Task TimesAsync(StoreTalk talk, string request, int times)
    {
        for (int i = 0; i < times; i++)
        {
            await talk.DoAsync(request);
        }
    }

    private static async Task ProduceAsync(StoreTalk talk, string producer, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            string value = i.ToString(CultureInfo.InvariantCulture);
            await talk.DoAsync($"PRODUCE orders 0 {producer} 0 {value} {value.Length} {value}");
        }
    }

    /// <summary>The receipt of an offset in an answer of one partition: a line for the entry, and one for its payload.</summary>
    private static string Receipt(string[] received, int offset) => received[1 + (2 * offset)].Split(' ')[3];

    /// <summary>Some of these are there afterwards, and some are not: the store says which, and no later build may say otherwise.</summary>
    private static async Task KillUnderWritesAsync(TestCluster cluster)
    {
        int victim = cluster.Running[0];
        using RawConnection writer = await RawConnection.ConnectAsync(cluster[victim].Client);
        await writer.SendAsync([.. Enumerable.Range(0, 5_000).Select(i => string.Create(CultureInfo.InvariantCulture, $"PUT storm {i}"))]);
        for (int i = 0; i < 50; i++)
        {
            await writer.ReceiveAsync();
        }

        await cluster.KillAsync(victim);
        await cluster.RestartAsync(victim);
    }
}
