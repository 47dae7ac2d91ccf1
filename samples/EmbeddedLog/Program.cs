// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using System.Text;
using Walrus;
using Walrus.Storage;

LogOptions options = new() { Directory = "orders-log" };
await using LogEngine engine = await LogEngine.OpenAsync(options);
Topic topic = await engine.CreateTopicAsync(new TopicName("orders"));
PartitionLog orders = topic.Partitions[0];

AppendResult stored = await orders.AppendAsync("two herrings"u8);   // Completes after the flush.
Console.WriteLine($"stored at offset {stored.First.Value}, safe on: {stored.Reached}");

Cursor billing = orders.GetCursor(new CursorName("billing"));
while (await billing.ReadNextAsync() is { } entry)                  // Marks the previous record as processed.
{
    Console.WriteLine($"billing {entry.Offset.Value}: {Encoding.UTF8.GetString(entry.Value.Span)}");
}
// </readme>
