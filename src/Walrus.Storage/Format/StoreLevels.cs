namespace Walrus.Storage.Format;

/// <summary>From which level on a store may hold what the build before could not read (docs/formats/journal.md).</summary>
internal static class StoreLevels
{
    /// <summary>Offsets without an entry: within a batch, and between two.</summary>
    public static FormatLevel Holes => new(1);

    /// <summary>Compressed batches in the journal.</summary>
    public static FormatLevel Compression => new(1);

    /// <summary>Journal files that are history as they are.</summary>
    public static FormatLevel KeptFiles => new(1);

    /// <summary>Acknowledged entries that only the note of an open batch holds.</summary>
    public static FormatLevel OpenBatches => new(1);

    /// <summary>When entries were stored.</summary>
    public static FormatLevel Times => new(1);
}
