namespace Walrus.Storage;

/// <summary>What <see cref="PartitionLog.CutAsync"/> did.</summary>
/// <param name="End">The partition's end directly after the cut: the offset of the next entry.</param>
/// <param name="Removed">Entries removed; 0 when there were none at or beyond the offset, and nothing was written.</param>
public readonly record struct CutResult(Offset End, long Removed);
