using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Values;

/// <summary>Atomically sets or removes one of the store's key-value pairs. The update written to the journal last wins.</summary>
internal sealed class SetValueCommand(ValueName name, ReadOnlyMemory<byte> value, Durability durability, StoreCatalog catalog)
    : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool NeedsFlush => durability == Durability.Disk;

    /// <inheritdoc/>
    public override bool IsBarrier => true;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        StoredValues values = catalog.Values;
        int before = values.Find(name) is { } present ? CheckpointSize.OfValue(name, present.Length) : 0;
        if (value.IsEmpty && before == 0)
        {
            return true;
        }

        var body = new ValueSetBody(name, value);
        if (!TryReserve(writer, body.Bytes))
        {
            return false;
        }

        int more = (value.IsEmpty ? 0 : CheckpointSize.OfValue(name, value.Length)) - before;

        // An existing value gets a higher checkpoint size limit than a new one, so that it can still be updated when the store's metadata
        // has reached its normal limit.
        if ((!value.IsEmpty && !values.HasPlaceFor(name))
            || (more > 0 && !catalog.TryReserveCheckpointSpace(more, isEssential: before > 0)))
        {
            return Reject(new TooManyValuesException(name));
        }

        if (more < 0)
        {
            catalog.ReleaseCheckpointSpace(-more);
        }

        _ = TryAppend(writer, RecordKind.ValueSet, default, body);
        values.Set(name, value);
        return true;
    }
}
