namespace Walrus.Client;

/// <summary>The base class of broker and network errors. Invalid arguments throw <see cref="ArgumentException"/> instead.</summary>
public abstract class WalrusException : Exception
{
    private protected WalrusException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>True if a retry is safe and may succeed. False if it would fail again, or could duplicate or skip an entry.</summary>
    public abstract bool IsTransient { get; }
}
