namespace Walrus.Storage;

/// <content>Ownership of parts of an engine that several components share.</content>
public sealed partial class LogEngine
{
    private readonly EngineClaims _claims = new();

    /// <summary>
    /// Makes the caller the only owner of <paramref name="name"/> in this engine until the result is disposed, so that two components of
    /// one process cannot both use the same topics or values. Advisory: code that never claims is not blocked. Between processes the
    /// directory's lock decides.
    /// </summary>
    /// <exception cref="AlreadyClaimedException">The name is already claimed.</exception>
    public IDisposable Claim(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return _claims.Take(name);
    }
}
