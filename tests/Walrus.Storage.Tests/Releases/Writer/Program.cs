// Writes a store with something of everything, in two lives that each end with a kill, and tells what is in it:
//   write DIR 1|2      ends itself with SIGKILL, which is the point
//   tell DIR           opens the store, and says everything that programs can see
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Walrus;
using Walrus.Storage;
using Walrus.Storage.Tests.Releases;

DateTimeOffset noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
await using LogEngine engine =
    await LogEngine.OpenAsync(StoreText.Options(args[1]) with { Consistency = ConsistencyMode.StrictlyAtOnce });
switch (args)
{
    case ["tell", _]:
        Console.Write(StoreText.Of(engine));
        return;
    case ["write", _, "1"]:
        await engine.CreateTopicAsync(new TopicName("orders"));
        await engine.CreateTopicAsync(new TopicName("wide"), 3);
        await engine.CreateTopicAsync(new TopicName("gone"), 2);
        await engine.SetValueAsync(new ValueName("greeting"), "hello"u8.ToArray());
        await engine.SetValueAsync(new ValueName("second"), "1"u8.ToArray());
        break;
    default:
        await engine.DeleteTopicAsync(new TopicName("gone"));
        await engine.SetValueAsync(new ValueName("second"), "2"u8.ToArray());
        break;
}

Topic orders = engine.FindTopic(new TopicName("orders"))!;
PartitionLog log = orders.Partitions[0];
for (int i = 0; i < 150; i++)
{
    long number = log.End.Value;
    NewEntry[] batch = [.. Enumerable.Range(0, (i % 4) + 1).Select(part => Entry(number + part))];
    await log.AppendAsync(batch);
    await engine.FindTopic(new TopicName("wide"))!.Partitions[i % 3].AppendAsync(Encoding.UTF8.GetBytes($"wide {i}"));
    if (i % 50 == 49)
    {
        await log.SealSegmentAsync(log.Segments[^1].Number);
    }
}

Cursor billing = log.GetCursor(new CursorName("billing"));
for (int i = 0; i < 37; i++)
{
    await billing.ReadNextAsync();
}

await log.GetCursor(new CursorName("audit")).MoveAsync(new Offset(log.End.Value - 10));
if (args[2] == "2")
{
    await log.TrimAsync(log.Segments[1].Base);
}

// Under way when it ends: any number of them may be there.
for (int i = 0; i < 20; i++)
{
    _ = log.AppendAsync(Encoding.UTF8.GetBytes($"under way {i}"));
}

Process.GetCurrentProcess().Kill();

NewEntry Entry(long number) => new(Encoding.UTF8.GetBytes(number % 9 == 0 ? $"order {number} {new string('x', 9_000)}" : $"order {number}"))
{
    Key = number % 3 == 0 ? Encoding.UTF8.GetBytes($"customer-{number % 5}") : null,
    Headers = number % 5 == 0
        ?
        [
            new EntryHeader("trace", Encoding.UTF8.GetBytes(number.ToString("x8", CultureInfo.InvariantCulture))),
            new EntryHeader("empty", null),
        ]
        : null,
    Timestamp = new EntryTimestamp((noon + TimeSpan.FromSeconds(number)).ToUnixTimeMilliseconds()),
};
