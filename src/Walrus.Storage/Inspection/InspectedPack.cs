using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Inspection;

/// <summary>The scan state of a pack (an immutable data file). The file itself may be missing.</summary>
internal sealed class InspectedPack(string path, PackId id)
{
    public string Path { get; } = path;

    public PackId Id { get; } = id;

    /// <summary>The file size in bytes, or null if the file is missing.</summary>
    public long? Length { get; set; }

    public HeaderCheck Check { get; set; } = HeaderCheck.Truncated;

    /// <summary>The parsed file header. Valid only if <see cref="Check"/> reports success.</summary>
    public PackHeader Header { get; set; }

    /// <summary>If this data file holds only an index, the path of the journal file that holds its record batches.</summary>
    public string? RetainedPath { get; set; }

    /// <summary>The number in the name of <see cref="RetainedPath"/>.</summary>
    public int RetainedNumber { get; set; }

    /// <summary>True if this file belongs to a different store than the other files in the directory.</summary>
    public bool IsForeign { get; set; }

    /// <summary>The journal record that added this pack file to the store, or null if none was found.</summary>
    public PackPublishedBody? Published { get; set; }

    /// <summary>The index in the pack file's footer, with one row per partition. Null if the footer is corrupt.</summary>
    public IReadOnlyList<PackRun>? Runs { get; set; }

    /// <summary>The number of valid batches in the file. Set only if <see cref="IsScanned"/> is true.</summary>
    public long ValidBatches { get; set; }

    public long ValidEntries { get; set; }

    /// <summary>True if the inspection read every batch in the file.</summary>
    public bool IsScanned { get; set; }
}
