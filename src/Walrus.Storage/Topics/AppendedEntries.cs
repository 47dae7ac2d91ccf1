using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>The entries of one append, borrowed from its caller: a value, a value with a key, or a batch.</summary>
internal readonly ref struct AppendedEntries
{
    private readonly Form _form;
    private readonly ReadOnlySpan<byte> _key;
    private readonly ReadOnlySpan<byte> _value;

    public AppendedEntries(ReadOnlySpan<byte> value)
    {
        _form = Form.Value;
        _value = value;
    }

    public AppendedEntries(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _form = Form.KeyAndValue;
        _key = key;
        _value = value;
    }

    public AppendedEntries(ReadOnlySpan<NewEntry> batch)
    {
        _form = Form.Batch;
        Batch = batch;
    }

    private enum Form
    {
        Value,
        KeyAndValue,
        Batch,
    }

    /// <summary>The entries of a batch; empty for a single value.</summary>
    public ReadOnlySpan<NewEntry> Batch { get; }

    public int Count => _form == Form.Batch ? Batch.Length : 1;

    /// <summary>Encodes the entries. When one of a batch is refused, those before it stay in <paramref name="builder"/>.</summary>
    public void AddTo(BatchBuilder builder, EntryTimestamp now)
    {
        if (_form == Form.Value)
        {
            builder.Add(now, _value);
        }
        else if (_form == Form.KeyAndValue)
        {
            builder.Add(now, _key, _value);
        }

        foreach (ref readonly NewEntry entry in Batch)
        {
            builder.Add(now, entry);
        }
    }
}
