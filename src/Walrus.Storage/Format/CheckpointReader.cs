namespace Walrus.Storage.Format;

internal enum CheckpointState
{
    /// <summary>The checkpoint's last journal record has not been read yet.</summary>
    Incomplete,

    /// <summary>All of the checkpoint's journal records were read, in order.</summary>
    Complete,

    /// <summary>One of the checkpoint's journal records was invalid or out of order. This state is final.</summary>
    Malformed,
}

/// <summary>
/// Reassembles a metadata checkpoint from the journal records (parts) into which it was split. Does not throw on malformed input.
/// </summary>
internal sealed class CheckpointReader
{
    private readonly List<CheckpointItem> _items = [];
    private uint _next;

    public CheckpointState State { get; private set; }

    /// <summary>
    /// The checkpoint items parsed so far, in order. Use them only once <see cref="State"/> is <see cref="CheckpointState.Complete"/>.
    /// </summary>
    public IReadOnlyList<CheckpointItem> Items => _items;

    /// <summary>
    /// Parses the next journal record of a metadata checkpoint, and returns whether the checkpoint is now complete, incomplete or
    /// malformed.
    /// </summary>
    public CheckpointState Add(ReadOnlySpan<byte> body)
    {
        SpanReader reader = new(body);
        uint number = reader.UInt32();
        byte last = reader.Byte();
        if (State != CheckpointState.Incomplete || reader.IsFailed || number != _next || last > 1)
        {
            return State = CheckpointState.Malformed;
        }

        while (reader.Remaining > 0 && CheckpointItem.Read(ref reader) is { } item)
        {
            _items.Add(item);
        }

        _next++;
        if (!reader.IsComplete)
        {
            return State = CheckpointState.Malformed;
        }

        return State = last == 1 ? CheckpointState.Complete : CheckpointState.Incomplete;
    }
}
