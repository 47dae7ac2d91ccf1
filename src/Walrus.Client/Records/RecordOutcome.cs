namespace Walrus.Client;

/// <summary>What the application has decided for a <see cref="QueueRecord{T}"/>.</summary>
public enum RecordOutcome
{
    /// <summary>Nothing yet. If the handler returns now, the record is accepted.</summary>
    None,

    /// <summary>The record is finished.</summary>
    Accepted,

    /// <summary>The attempt has failed, and the record is retried up to the delivery limit.</summary>
    Released,

    /// <summary>The record goes to the dead letters without a retry.</summary>
    Rejected,
}
