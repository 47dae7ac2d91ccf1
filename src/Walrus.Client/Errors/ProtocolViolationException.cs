namespace Walrus.Client;

/// <summary>The peer sent an invalid response. Another service may be listening on that port.</summary>
public sealed class ProtocolViolationException : WalrusException
{
    /// <summary>Creates the exception.</summary>
    public ProtocolViolationException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>Always false.</summary>
    public override bool IsTransient => false;
}
