namespace Walrus.Client;

/// <summary>No response arrived within <see cref="WalrusClientOptions.RequestTimeout"/>.</summary>
public sealed class RequestTimeoutException : WalrusException
{
    /// <summary>Creates the exception. The inner exception is the failure of the last attempt, if any.</summary>
    public RequestTimeoutException(string message, bool isOutcomeUnknown, Exception? innerException = null)
        : base(message, innerException)
    {
        IsOutcomeUnknown = isOutcomeUnknown;
    }

    /// <summary>True if a non-idempotent request, such as PUT or GET, was already sent and may still take effect.</summary>
    public bool IsOutcomeUnknown { get; }

    /// <summary>True unless the outcome is unknown.</summary>
    public override bool IsTransient => !IsOutcomeUnknown;
}
