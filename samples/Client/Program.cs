// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using System.Text;
using Walrus.Client;

await using WalrusClient client = new(new WalrusClientOptions { Address = args.FirstOrDefault() ?? "127.0.0.1:8080" });
await client.RegisterAsync("greetings");
await client.PutAsync("greetings", "hello"); // completes when the entry is on the broker's disk
await client.PutAsync("greetings", "hello again");

await foreach (Delivery entry in client.ReceiveAsync("greetings", group: "readers"))
{
    Console.WriteLine(Encoding.UTF8.GetString(entry.Payload.Span));
    await entry.AckAsync(); // an unacknowledged entry is redelivered
}
// </readme>
