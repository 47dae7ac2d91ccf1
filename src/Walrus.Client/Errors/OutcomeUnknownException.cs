namespace Walrus.Client;

/// <summary>
/// The request may or may not have taken effect, because its response was lost. The client does not retry automatically: a retry could
/// duplicate or skip an entry.
/// </summary>
public sealed class OutcomeUnknownException : WalrusException
{
    /// <summary>Creates the exception. The inner exception is the connection failure or the broker's error.</summary>
    public OutcomeUnknownException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>Always false: the caller must decide whether a retry is safe.</summary>
    public override bool IsTransient => false;
}
