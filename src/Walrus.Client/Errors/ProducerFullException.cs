namespace Walrus.Client;

/// <summary>
/// The producer rejected the entry because its buffer is full (32 MiB). Await earlier
/// <c>PutAsync</c> calls before sending more.
/// </summary>
internal sealed class ProducerFullException : WalrusException
{
    /// <summary>Creates the exception from the number of buffered bytes.</summary>
    public ProducerFullException(long bytesWaiting)
        : base($"The producer's buffer is full ({bytesWaiting} bytes). Await earlier PutAsync calls before sending more entries.")
    {
    }

    /// <summary>Always true: buffer space is freed as earlier writes complete.</summary>
    public override bool IsTransient => true;
}
