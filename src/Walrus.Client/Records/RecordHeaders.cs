using System.Collections;

namespace Walrus.Client;

/// <summary>A record's headers, in order. As in Kafka, names may repeat and values may be null. Not thread-safe.</summary>
public sealed class RecordHeaders : IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>>
{
    private readonly List<KeyValuePair<string, ReadOnlyMemory<byte>?>> _headers;

    /// <summary>Creates an empty collection.</summary>
    public RecordHeaders() => _headers = [];

    /// <summary>Creates a collection with these headers.</summary>
    public RecordHeaders(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>?>> headers)
    {
        ArgumentNullException.ThrowIfNull(headers);
        _headers = [.. headers];
    }

    /// <inheritdoc/>
    public int Count => _headers.Count;

    /// <inheritdoc/>
    public KeyValuePair<string, ReadOnlyMemory<byte>?> this[int index] => _headers[index];

    /// <summary>Gets the last value with this name as UTF-8 text, or null. Setting it replaces all headers with the name.</summary>
    public string? this[string name]
    {
        get => RecordText.Decode(GetBytes(name));
        set
        {
            ReadOnlyMemory<byte>? bytes = RecordText.Encode(value);
            Remove(name);
            Add(name, bytes);
        }
    }

    /// <summary>Appends a binary header.</summary>
    public void Add(string name, ReadOnlyMemory<byte>? value)
    {
        ArgumentNullException.ThrowIfNull(name);
        _headers.Add(new(name, value));
    }

    /// <summary>Returns the last value with this name, or null.</summary>
    public ReadOnlyMemory<byte>? GetBytes(string name) => _headers.FindLast(header => header.Key == name).Value;

    /// <summary>Removes all headers with this name. Returns false if there was none.</summary>
    public bool Remove(string name) => _headers.RemoveAll(header => header.Key == name) > 0;

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<string, ReadOnlyMemory<byte>?>> GetEnumerator() => _headers.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
