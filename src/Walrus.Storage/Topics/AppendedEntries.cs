using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>The entries of one append, borrowed from its caller: a value, a value with a key, or a batch.</summary>
internal readonly ref struct AppendedEntries
{
    public ReadOnlySpan<byte> Value { get; init; }

    public ReadOnlySpan<byte> Key { get; init; }

    /// <summary>Distinguishes an empty key from no key.</summary>
    public bool HasKey { get; init; }

    /// <summary>The entries of a batch append (at least one). Empty if a single value is appended.</summary>
    public ReadOnlySpan<NewEntry> Batch { get; init; }

    public int Count => Math.Max(Batch.Length, 1);

    /// <summary>Encodes the entries. If one is rejected, the earlier entries remain in <paramref name="builder"/>.</summary>
    public void AddTo(BatchBuilder builder, EntryTimestamp now)
    {
        if (Batch.IsEmpty)
        {
            builder.Add(now, HasKey, Key, Value, headers: null);
        }

        foreach (ref readonly NewEntry entry in Batch)
        {
            builder.Add(now, entry);
        }
    }
}
