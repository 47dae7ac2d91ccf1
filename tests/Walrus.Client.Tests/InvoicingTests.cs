namespace Walrus.Client.Tests;

// The client's manual shows the lines between the two markers.
// <readme>
public sealed class InvoicingTests
{
    private readonly FakeProducer _producer = new();

    [Fact]
    public async Task Order_WithAnAmount_ProducesAnInvoice()
    {
        QueueRecord<Order> record = new("customer-7", new Order(12)) { DeliveryCount = 2, Headers = { ["currency"] = "EUR" } };

        await new Invoicing(_producer).HandleAsync(record, CancellationToken.None);

        Assert.Equal(("invoices", "customer-7", "12 EUR"), Assert.Single(_producer.Records));
        Assert.Equal(RecordOutcome.None, record.Outcome);   // The host accepts such a record.
    }

    [Fact]
    public async Task Order_WithoutAnAmount_IsRejected()
    {
        QueueRecord<Order> record = new("customer-7", new Order(0));

        await new Invoicing(_producer).HandleAsync(record, CancellationToken.None);

        Assert.Equal((RecordOutcome.Rejected, "no amount"), (record.Outcome, record.RejectReason));
    }

    private sealed record Order(decimal Amount);

    private sealed class Invoicing(IRecordProducer producer) : IRecordHandler<Order>
    {
        public async Task HandleAsync(QueueRecord<Order> record, CancellationToken cancellationToken)
        {
            if (record.Value.Amount <= 0)
            {
                record.Reject("no amount");
                return;
            }

            await producer.ProduceAsync("invoices", record.Key, $"{record.Value.Amount} {record.Headers["currency"]}", cancellationToken);
        }
    }

    private sealed class FakeProducer : IRecordProducer
    {
        public List<(string Topic, string? Key, object? Value)> Records { get; } = [];

        public Task<RecordPosition> ProduceAsync<T>(string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default)
        {
            Records.Add((topic, record.Key, record.Value));
            return Task.FromResult(new RecordPosition(Partition: 0, Offset: Records.Count - 1));
        }
    }
}
// </readme>
