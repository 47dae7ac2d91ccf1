namespace Walrus.Storage.Topics.Cursors;

/// <summary>Limits how far an at-least-once cursor may read past its persisted position.</summary>
internal static class CursorCheckpointPolicy
{
    /// <summary>
    /// Returns the exclusive offset up to which entries may be delivered. Returns <paramref name="at"/> if the reader must wait until a
    /// newer cursor position is persisted. The entries from <paramref name="processed"/> to <paramref name="at"/> do not count against the
    /// limit, so that one slow reader does not stop the others.
    /// </summary>
    public static Offset Until(Offset at, Offset processed, Offset confirmed, int persistEvery)
    {
        long unsaved = processed - confirmed;
        return unsaved >= 0 && unsaved < persistEvery ? at + (persistEvery - unsaved) : at;
    }

    /// <summary>
    /// True if the cursor's position should be persisted now. That happens after half of <paramref name="persistEvery"/> entries, so that
    /// the write usually completes before the reader must wait for it.
    /// </summary>
    public static bool IsMoveDue(Offset at, Offset staged, int persistEvery) => at - staged >= (persistEvery + 1) / 2;
}
