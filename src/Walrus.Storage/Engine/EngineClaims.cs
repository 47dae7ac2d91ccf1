using System.Collections.Concurrent;

namespace Walrus.Storage;

/// <summary>Named in-process advisory locks. Thread-safe.</summary>
internal sealed class EngineClaims
{
    private readonly ConcurrentDictionary<string, Held> _owners = new(StringComparer.Ordinal);

    /// <summary>
    /// Acquires the named lock until the result is disposed. Throws <see cref="AlreadyClaimedException"/> if it is already held.
    /// </summary>
    public IDisposable Take(string name)
    {
        Held held = new(this, name);
        return _owners.TryAdd(name, held) ? held : throw new AlreadyClaimedException(name);
    }

    /// <summary>An acquired named lock. Disposing it twice is harmless, and never releases the lock of a later owner.</summary>
    private sealed class Held(EngineClaims claims, string name) : IDisposable
    {
        public void Dispose() => _ = claims._owners.TryRemove(KeyValuePair.Create(name, this));
    }
}
