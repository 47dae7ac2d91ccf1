namespace Walrus.Storage;

/// <summary>The log does not end at a batch's <see cref="ReadyBatch.ExpectedEnd"/>. Nothing was written.</summary>
public sealed class UnexpectedLogEndException(Offset expected, Offset actual)
    : StorageException($"The log ends at offset {actual}, not at {expected}. Read its end offset, and continue from there.");
