namespace Walrus.Storage;

/// <summary>The result of truncating a partition with <see cref="PartitionLog.CutAsync"/>.</summary>
/// <param name="End">The new log end offset.</param>
/// <param name="Removed">The number of entries removed. If 0, nothing was written.</param>
public readonly record struct CutResult(Offset End, long Removed);
