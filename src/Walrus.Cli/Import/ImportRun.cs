namespace Walrus.Cli.Import;

/// <summary>The progress of an import.</summary>
internal sealed class ImportRun(TimeProvider time, long started, ImportPlan plan)
{
    public ImportPlan Plan => plan;

    /// <summary>The number of consecutive lines, from the start of the source, that are stored in the topic.</summary>
    public long Lines { get; set; } = plan.LinesAcknowledged;

    /// <summary>The total size of the imported lines in the source, in bytes.</summary>
    public long Bytes { get; set; } = plan.State?.Bytes ?? 0;

    public TimeSpan Elapsed => time.GetElapsedTime(started);
}

/// <summary>The result of an import. <paramref name="Sent"/> excludes lines that were already stored.</summary>
internal readonly record struct ImportSummary(long Lines, long Bytes, long Sent, TimeSpan Elapsed, bool WasComplete);
