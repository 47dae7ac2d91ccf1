namespace Walrus.Storage;

/// <summary>An entry or batch exceeds a size or count limit. Nothing was written.</summary>
public sealed class EntryTooLargeException(string what, long actual, long max)
    : StorageException($"{what} is {actual}, the limit is {max}. Split it into smaller appends.");
