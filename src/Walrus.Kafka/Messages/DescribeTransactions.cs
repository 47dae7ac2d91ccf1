namespace Walrus.Kafka;

/// <summary>The DescribeTransactions request (API key 65).</summary>
public sealed record DescribeTransactionsRequest(IReadOnlyList<string> TransactionalIds) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeTransactionsRequest Read(ref KafkaReader from)
    {
        DescribeTransactionsRequest request = new(from.Values(static (ref KafkaReader at) => at.Text()));
        from.EndStruct();
        return request;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Values(TransactionalIds, static (at, id) => at.Text(id));
        to.EndStruct();
    }
}

/// <summary>A transactional ID in a DescribeTransactions response.</summary>
public sealed record DescribedTransaction(KafkaError Error, string TransactionalId)
{
    /// <summary>The state, such as <c>Ongoing</c>.</summary>
    public string State { get; init; } = "";

    /// <summary>The producer's <c>transaction.timeout.ms</c>.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>The start of the last transaction in Unix milliseconds, or -1.</summary>
    public long StartTime { get; init; }

    /// <summary>The producer that owns the ID.</summary>
    public ProducerIdentity Producer { get; init; }

    /// <summary>The partitions of the unfinished transaction.</summary>
    public IReadOnlyList<TopicPartitions> Topics { get; init; } = [];
}

/// <summary>The DescribeTransactions response.</summary>
public sealed record DescribeTransactionsResponse(IReadOnlyList<DescribedTransaction> Transactions) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static DescribeTransactionsResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        DescribeTransactionsResponse response = new(from.Structs(static (ref KafkaReader at) =>
            new DescribedTransaction((KafkaError)at.Int16(), at.Text())
            {
                State = at.Text(),
                Timeout = TimeSpan.FromMilliseconds(at.Int32()),
                StartTime = at.Int64(),
                Producer = ProducerIdentity.Read(ref at),
                Topics = at.Structs(TopicPartitions.Read),
            }));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Transactions, static (at, transaction) =>
        {
            at.Error(transaction.Error);
            at.Text(transaction.TransactionalId);
            at.Text(transaction.State);
            at.Int32((int)transaction.Timeout.TotalMilliseconds);
            at.Int64(transaction.StartTime);
            transaction.Producer.Write(at);
            at.Structs(transaction.Topics, TopicPartitions.Write);
        });
        to.EndStruct();
    }
}
