namespace Walrus.Storage.Format;

/// <summary>The minimum format level (on-disk format version) of each storage feature (docs/internals/formats/journal.md).</summary>
internal static class StoreLevels
{
    /// <summary>The format level that allows offset gaps within and between batches.</summary>
    public static FormatLevel Holes => new(1);

    /// <summary>The format level that allows compressed batches in the journal.</summary>
    public static FormatLevel Compression => new(1);

    /// <summary>The format level that allows keeping full journal files as long-term storage.</summary>
    public static FormatLevel RetainedFiles => new(1);

    /// <summary>
    /// The format level that allows acknowledging entries whose batch is still being filled and exists only in the write buffer file.
    /// </summary>
    public static FormatLevel OpenBatches => new(1);

    /// <summary>The format level that adds journal records of when entries were appended.</summary>
    public static FormatLevel Times => new(1);
}
