// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using Walrus.Client;

await using WalrusConnection walrus = new(args.FirstOrDefault() ?? "127.0.0.1:8080");
await walrus.Producer.ProduceAsync("greetings", key: "en", "hello");
await walrus.Producer.ProduceAsync("greetings", key: "en", "hello again");

await foreach (QueueRecord<string> record in walrus.Consumer.ReceiveAsync<string>("greetings", group: "readers").Take(2))
{
    Console.WriteLine(record.Value);
    record.Accept();
}
// </readme>
