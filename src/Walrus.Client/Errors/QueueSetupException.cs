namespace Walrus.Client;

/// <summary>A consumer did not start, because its queue could drop failed records or break the requested order.</summary>
public sealed class QueueSetupException : WalrusException
{
    /// <summary>Creates the exception. <paramref name="innerException"/> is the broker's error, if any.</summary>
    public QueueSetupException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>Always false.</summary>
    public override bool IsTransient => false;
}
