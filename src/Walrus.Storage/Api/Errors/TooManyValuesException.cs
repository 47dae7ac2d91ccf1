namespace Walrus.Storage;

/// <summary>
/// A key-value pair was not stored, because the store has reached 1,024 pairs or the size limit of its metadata
/// checkpoint. Remove values, or use larger journal files.
/// </summary>
public sealed class TooManyValuesException(ValueName name)
    : StorageException(
        $"Cannot store value '{name}': the store already has the maximum of {LogEngine.ValuesMax} key-value pairs, or its metadata "
            + "checkpoint is full. Remove values, or use larger journal files.")
{
    /// <summary>The name of the rejected value.</summary>
    public ValueName Name { get; } = name;
}
