using System.Collections.Concurrent;

namespace Walrus.Storage;

/// <summary>Which names of an engine have an owner. Thread-safe.</summary>
internal sealed class EngineClaims
{
    private readonly ConcurrentDictionary<string, Held> _owners = new(StringComparer.Ordinal);

    /// <summary>The name, until the result is disposed.</summary>
    /// <exception cref="AlreadyClaimedException">It has an owner.</exception>
    public IDisposable Take(string name)
    {
        Held held = new(this, name);
        return _owners.TryAdd(name, held) ? held : throw new AlreadyClaimedException(name);
    }

    /// <summary>Given back once, however often it is disposed: the name may have another owner by then.</summary>
    private sealed class Held(EngineClaims claims, string name) : IDisposable
    {
        public void Dispose() => _ = claims._owners.TryRemove(KeyValuePair.Create(name, this));
    }
}
