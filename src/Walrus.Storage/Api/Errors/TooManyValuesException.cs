namespace Walrus.Storage;

/// <summary>
/// The store has <see cref="Limits.ValuesMax"/> durable values, or its checkpoint, which holds all of them, has no room for this one in a journal file of the
/// configured size. The value is unchanged. Remove others, or open the store with larger journal files.
/// </summary>
public sealed class TooManyValuesException(ValueName name)
    : StorageException($"Cannot store value '{name}': the limit of {Limits.ValuesMax} values or the checkpoint size limit is reached. Remove values, or use larger journal files.")
{
    /// <summary>The name of the rejected value.</summary>
    public ValueName Name { get; } = name;
}
