namespace Walrus.Storage.Format;

internal enum CheckpointState
{
    /// <summary>The last part has not come yet.</summary>
    Incomplete,

    /// <summary>All parts came, in order.</summary>
    Complete,

    /// <summary>A part was invalid or out of order. This state is final.</summary>
    Malformed,
}

/// <summary>Reassembles a checkpoint from its parts. Does not throw on malformed input.</summary>
internal sealed class CheckpointReader
{
    private readonly List<CheckpointItem> _items = [];
    private uint _next;

    public CheckpointState State { get; private set; }

    /// <summary>
    /// The items of all parts so far, in order; to be used when <see cref="State"/> is <see cref="CheckpointState.Complete"/>.
    /// </summary>
    public IReadOnlyList<CheckpointItem> Items => _items;

    /// <summary>Adds the next part and returns the new state.</summary>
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
