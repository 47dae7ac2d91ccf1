namespace Walrus.Cli.Import;

/// <summary>How an import begins.</summary>
internal enum ImportStart
{
    /// <summary>Start a new import at the first line, after looking up the topic's end offset.</summary>
    Fresh,

    /// <summary>Resume at the last acknowledged line, and check which lines are already in the topic before sending any.</summary>
    Continue,

    /// <summary>An earlier run completed the import.</summary>
    AlreadyComplete,

    /// <summary>The state file does not match the request.</summary>
    Reject,
}

/// <summary>Where an import starts. <paramref name="Reason"/> explains a rejected state file.</summary>
internal readonly record struct ImportPlan(ImportStart Start, ImportState? State, string Reason)
{
    private ImportState? Before => Start == ImportStart.Continue ? State : null;

    /// <summary>
    /// The byte position in the source at which reading starts. A resumed import rereads its last acknowledged line, to compare it with the
    /// topic.
    /// </summary>
    public long ReadFrom => Before?.LastLineStart ?? 0;

    /// <summary>The number of source lines before <see cref="ReadFrom"/>.</summary>
    public long LinesBefore => Math.Max(0, LinesAcknowledged - 1);

    /// <summary>
    /// The number of already acknowledged lines that are read again to compare them with the topic: 1 when resuming after a line, otherwise
    /// 0.
    /// </summary>
    public long LinesOverlapping => LinesAcknowledged - LinesBefore;

    /// <summary>The number of lines that the broker acknowledged in earlier runs. These must already be in the topic.</summary>
    public long LinesAcknowledged => Before?.Lines ?? 0;

    /// <summary>
    /// Decides whether to start, resume or reject an import by comparing the request with the state file. The state file is ignored without
    /// <c>--resume</c>. <paramref name="source"/> is null if the input is not seekable.
    /// </summary>
    public static ImportPlan Decide(bool resume, ImportState? state, SourceContent? source, string address, string topic)
    {
        if (!resume || state is null || source is null)
        {
            return new ImportPlan(ImportStart.Fresh, State: null, string.Empty);
        }

        if (Contradiction(state, source, address, topic) is { } contradiction)
        {
            return new ImportPlan(ImportStart.Reject, state, contradiction);
        }

        return new ImportPlan(
            state.Complete && source.Size == state.Bytes ? ImportStart.AlreadyComplete : ImportStart.Continue,
            state with { Complete = false },
            string.Empty);
    }

    /// <summary>
    /// Returns the reason why the state file does not match the request, or null if it matches. The part of the source that is not yet
    /// imported may have changed. The broker address may also have changed, because resuming verifies that the topic holds the last
    /// acknowledged line.
    /// </summary>
    private static string? Contradiction(ImportState state, SourceContent source, string address, string topic)
    {
        if (!string.Equals(state.Topic, topic, StringComparison.Ordinal))
        {
            return $"the state file belongs to an import into topic '{state.Topic}', not '{topic}'";
        }

        if (state.Lines == 0 && !string.Equals(state.Address, address, StringComparison.Ordinal))
        {
            return $"the state file belongs to an import to {state.Address}, not {address}, and no line was imported yet, "
                + "so the import cannot verify that both addresses are the same cluster";
        }

        if (source.Size < state.Bytes)
        {
            return $"the source file has {source.Size} bytes, fewer than the {state.Bytes} that were imported";
        }

        // Skip the hash check for state files of older versions, whose hash also covers bytes that were not yet imported.
        return state.Source.HeadBytes > state.Bytes || source.BeginsAs(state.Source)
            ? null
            : "the source file has changed since the last import: its first bytes differ";
    }
}
