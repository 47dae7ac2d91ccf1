namespace Walrus.Storage;

/// <content>Ownership of parts of an engine that several components share.</content>
public sealed partial class LogEngine
{
    private readonly EngineClaims _claims = new();

    /// <summary>
    /// Takes an exclusive lock on <paramref name="name"/> in this engine until the result is disposed. This keeps two components of one
    /// process from using the same topics or values. The lock is advisory: code that does not take it is not blocked. Other processes are
    /// excluded by the store's directory lock.
    /// </summary>
    /// <exception cref="AlreadyClaimedException">The name is already claimed.</exception>
    public IDisposable Claim(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return _claims.Take(name);
    }
}
