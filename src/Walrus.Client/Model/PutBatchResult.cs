namespace Walrus.Client;

/// <summary>The result of a batch of PUTs.</summary>
/// <param name="Acknowledged">The number of entries acknowledged before the first error.</param>
/// <param name="AcknowledgedAfterError">The number of later entries that were already in flight and were stored.</param>
/// <param name="FirstError">
/// Null on success. After <see cref="OutcomeUnknownException"/> or <see cref="RequestTimeoutException"/>, unacknowledged entries may have
/// been stored.
/// </param>
internal readonly record struct PutBatchResult(int Acknowledged, int AcknowledgedAfterError, WalrusException? FirstError)
{
    /// <summary>Throws <see cref="FirstError"/> if there is one.</summary>
    /// <exception cref="WalrusException">The first error.</exception>
    public void ThrowIfFailed()
    {
        if (FirstError is not null)
        {
            throw FirstError;
        }
    }
}
