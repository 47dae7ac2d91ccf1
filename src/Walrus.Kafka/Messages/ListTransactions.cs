namespace Walrus.Kafka;

/// <summary>The ListTransactions request (API key 66). An empty filter matches all transactional IDs.</summary>
/// <param name="States">The states to list.</param>
/// <param name="Producers">The producer IDs to list.</param>
/// <param name="LongerThanMs">Lists only transactions that started more than this many milliseconds ago. Negative for no filter.</param>
/// <param name="Pattern">A regular expression for the whole transactional ID.</param>
public sealed record ListTransactionsRequest(
    IReadOnlyList<string> States, IReadOnlyList<long> Producers, long LongerThanMs = -1, string? Pattern = null) : IKafkaRequest
{
    /// <summary>Decodes the request body.</summary>
    public static ListTransactionsRequest Read(ref KafkaReader from)
    {
        ListTransactionsRequest request = new(
            from.Values(static (ref KafkaReader at) => at.Text()),
            from.Values(static (ref KafkaReader at) => at.Int64()),
            from.Version >= 1 ? from.Int64() : -1,
            from.Version >= 2 ? from.NullableText() : null);
        from.EndStruct();
        return request;
    }

    /// <summary>Encodes the request body. Supports only version 0.</summary>
    public void Write(KafkaWriter to)
    {
        to.Values(States, static (at, state) => at.Text(state));
        to.Values(Producers, static (at, producer) => at.Int64(producer));
        to.EndStruct();
    }
}

/// <summary>A transactional ID in a ListTransactions response.</summary>
public readonly record struct ListedTransaction(string TransactionalId, long Producer, string State);

/// <summary>The ListTransactions response. It contains only the IDs that the responding node coordinates.</summary>
public sealed record ListTransactionsResponse(
    KafkaError Error, IReadOnlyList<string> UnknownStates, IReadOnlyList<ListedTransaction> Transactions) : IKafkaResponse
{
    /// <summary>Decodes the response body.</summary>
    public static ListTransactionsResponse Read(ref KafkaReader from)
    {
        _ = from.Int32();
        ListTransactionsResponse response = new(
            (KafkaError)from.Int16(),
            from.Values(static (ref KafkaReader at) => at.Text()),
            from.Structs(static (ref KafkaReader at) => new ListedTransaction(at.Text(), at.Int64(), at.Text())));
        from.EndStruct();
        return response;
    }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Values(UnknownStates, static (at, state) => at.Text(state));
        to.Structs(Transactions, static (at, transaction) =>
        {
            at.Text(transaction.TransactionalId);
            at.Int64(transaction.Producer);
            at.Text(transaction.State);
        });
        to.EndStruct();
    }
}
