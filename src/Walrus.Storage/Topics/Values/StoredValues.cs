using System.Collections.Concurrent;

namespace Walrus.Storage.Topics.Values;

/// <summary>The store's durable key-value pairs. Updates require the journal write lock. Reads are thread-safe.</summary>
internal sealed class StoredValues
{
    private readonly ConcurrentDictionary<ValueName, ReadOnlyMemory<byte>> _values = new();

    /// <summary>A snapshot of all values.</summary>
    public IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> All => _values.ToDictionary(pair => pair.Key, pair => pair.Value);

    public ReadOnlyMemory<byte>? Find(ValueName name)
    {
        // Do not use "found ? value : null": the null would convert to an empty, non-null memory.
        if (!_values.TryGetValue(name, out ReadOnlyMemory<byte> value))
        {
            return null;
        }

        return value;
    }

    /// <summary>True if setting <paramref name="name"/> stays within the value count limit.</summary>
    public bool HasPlaceFor(ValueName name) => _values.Count < LogEngine.ValuesMax || _values.ContainsKey(name);

    /// <summary>Sets the value, or removes it when <paramref name="value"/> is empty.</summary>
    public void Set(ValueName name, ReadOnlyMemory<byte> value)
    {
        if (value.IsEmpty)
        {
            _ = _values.TryRemove(name, out _);
        }
        else
        {
            _values[name] = value;
        }
    }
}
