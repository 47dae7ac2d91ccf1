namespace Walrus;

/// <summary>Limits of a record batch, on disk and on the wire.</summary>
internal static class BatchLimits
{
    /// <summary>Maximum headers per entry.</summary>
    public const int EntryHeadersMax = 1_000;

    /// <summary>Maximum batch size, including the header. About a quarter of the default journal file.</summary>
    public const int BytesMax = 17 * 1024 * 1024;

    /// <summary>Maximum entries per batch.</summary>
    public const int EntriesMax = 1_000_000;
}
