using Walrus.Storage.Format;

namespace Walrus.Storage.Inspection;

/// <summary>A <see cref="StoreDamage"/> whose partition id is not yet resolved to a topic.</summary>
internal sealed record FoundCorruption(string Path, long Position, string Reason, PartitionId? Owner = null, Offset? Offset = null);
