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
    Refuse,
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

    /// <summary>Lines that come before <see cref="ReadFrom"/>.</summary>
    public long LinesBefore => Math.Max(0, LinesAcknowledged - 1);

    /// <summary>
    /// The number of already acknowledged lines that are read again to compare them with the topic: 1 when resuming after a line, otherwise
    /// 0.
    /// </summary>
    public long LinesOverlapping => LinesAcknowledged - LinesBefore;

    /// <summary>Lines that must already be in the topic, as the broker acknowledged them.</summary>
    public long LinesAcknowledged => Before?.Lines ?? 0;

    /// <summary>
    /// Compares the request with the state file, which is ignored without <c>--resume</c>. <paramref name="source"/> is null if it is not
    /// seekable.
    /// </summary>
    public static ImportPlan Decide(bool resume, ImportState? state, SourceContent? source, string address, string topic)
    {
        if (!resume || state is null || source is null)
        {
            return new ImportPlan(ImportStart.Fresh, State: null, string.Empty);
        }

        if (Contradiction(state, source, address, topic) is { } contradiction)
        {
            return new ImportPlan(ImportStart.Refuse, state, contradiction);
        }

        return new ImportPlan(
            state.Complete && source.Size == state.Bytes ? ImportStart.AlreadyComplete : ImportStart.Continue,
            state with { Complete = false },
            string.Empty);
    }

    /// <summary>
    /// Checks that the imported part of the source is unchanged. The rest may be edited. A changed address is allowed, because the last
    /// acknowledged line is compared with the topic.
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

        // Older versions hashed more than the imported bytes.
        return state.Source.HeadBytes > state.Bytes || source.BeginsAs(state.Source)
            ? null
            : "the source file has changed since the last import: its first bytes differ";
    }
}
