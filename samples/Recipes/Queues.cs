// <readme>
using Walrus.Broker;
using Walrus.Client;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Queues
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusConnection walrus = new(broker.Address);
        await walrus.Producer.ProduceAsync("jobs", "customer-7", new Job("invoice", Pages: 2));
        await walrus.Producer.ProduceAsync("jobs", "customer-7", new Job("label", Pages: 0));
        await walrus.Producer.ProduceAsync("jobs", "customer-7", new Job("receipt", Pages: 1));

        using CancellationTokenSource stopping = new();
        QueueOptions options = new() { Concurrency = 16, OrderByKey = true, Backoff = TimeSpan.FromMilliseconds(100) };
        Task workers = walrus.Consumer.ProcessAsync<Job>("jobs", group: "workers", PrintAsync, options, stopping.Token);

        await broker.TestKit.WaitForGroupAsync("workers", "jobs");   // A real worker runs until its shutdown.
        await stopping.CancelAsync();
        await workers;

        await foreach (TopicRecord<Job> letter in walrus.Reader.ReadAsync<Job>("workers.dead"))
        {
            Console.WriteLine($"dead letter: {letter.Value.Name}, {letter.Headers["__dlq.errors.message"]}");
        }

        static Task PrintAsync(QueueRecord<Job> record, CancellationToken cancellationToken)
        {
            Console.WriteLine($"{record.Value.Name}, attempt {record.DeliveryCount}");
            if (record.Value.Pages == 0)
            {
                record.Reject("no pages");            // A retry cannot help.
            }
            else if (record is { Value.Name: "invoice", DeliveryCount: 1 })
            {
                throw new IOException("paper jam");   // The broker retries after the backoff.
            }

            return Task.CompletedTask;                // Accepts a record that was not rejected.
        }
        // </readme>
    }

    // <readme>
    internal sealed record Job(string Name, int Pages);
    // </readme>
}
