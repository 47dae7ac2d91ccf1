namespace Walrus.Storage.Format;

/// <summary>The minimum format level of each storage feature (docs/internals/formats/journal.md).</summary>
internal static class StoreLevels
{
    /// <summary>Offset gaps within and between batches.</summary>
    public static FormatLevel Holes => new(1);

    /// <summary>Compressed batches in the journal.</summary>
    public static FormatLevel Compression => new(1);

    /// <summary>Journal files retained as long-term storage.</summary>
    public static FormatLevel KeptFiles => new(1);

    /// <summary>Acknowledged entries stored only in an open batch in the write buffer.</summary>
    public static FormatLevel OpenBatches => new(1);

    /// <summary>Append-time records.</summary>
    public static FormatLevel Times => new(1);
}
