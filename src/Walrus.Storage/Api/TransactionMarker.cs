namespace Walrus.Storage;

/// <summary>The role of a record batch in Kafka transactions.</summary>
public enum BatchKind
{
    /// <summary>Records outside of any transaction.</summary>
    Plain = 0,

    /// <summary>Records in a transaction. The producer's next transaction marker commits or aborts them.</summary>
    Transactional = 1,

    /// <summary>A control batch that ends a transaction.</summary>
    Marker = 2,

    /// <summary>A control batch that only occupies an offset, where a marker or an aborted record has been removed.</summary>
    Placeholder = 3,
}

/// <summary>The content of a control batch that ends a transaction in one partition.</summary>
/// <param name="Producer">The producer ID.</param>
/// <param name="Epoch">The producer epoch. It fences lower epochs.</param>
/// <param name="Number">The transaction's number, which the coordinator increases for each transaction of the producer.</param>
/// <param name="IsCommit">False for an abort.</param>
public readonly record struct TransactionMarker(ProducerId Producer, ProducerEpoch Epoch, long Number, bool IsCommit);
