using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Inspection;

/// <summary>The scan state of a pack, whose file may be missing.</summary>
internal sealed class InspectedPack(string path, PackId id)
{
    public string Path { get; } = path;

    public PackId Id { get; } = id;

    /// <summary>Null when there is no file.</summary>
    public long? Length { get; set; }

    public HeaderCheck Check { get; set; } = HeaderCheck.Truncated;

    /// <summary>Set when <see cref="Check"/> is good.</summary>
    public PackHeader Header { get; set; }

    /// <summary>The retained journal file that holds the pack's batches, if any.</summary>
    public string? KeptPath { get; set; }

    /// <summary>True when it belongs to another store than the rest.</summary>
    public bool IsForeign { get; set; }

    /// <summary>The pack's publication record, or null.</summary>
    public PackPublishedBody? Published { get; set; }

    /// <summary>The footer rows, or null if the footer is corrupt.</summary>
    public IReadOnlyList<PackRun>? Runs { get; set; }

    /// <summary>Set only if <see cref="IsScanned"/>.</summary>
    public long ValidBatches { get; set; }

    public long ValidEntries { get; set; }

    /// <summary>True when every batch was read.</summary>
    public bool IsScanned { get; set; }
}
