namespace Walrus.Storage;

/// <summary>
/// The value was not set because <see cref="Limits.ValuesMax"/> or the checkpoint size limit is reached. Remove values, or use larger
/// journal files.
/// </summary>
public sealed class TooManyValuesException(ValueName name)
    : StorageException(
        $"Cannot store value '{name}': the limit of {Limits.ValuesMax} values or the checkpoint size limit is reached. Remove values, "
            + $"or use larger journal files.")
{
    /// <summary>The name of the rejected value.</summary>
    public ValueName Name { get; } = name;
}
