namespace Walrus.Storage.Topics.Cursors;

/// <summary>One enumeration of <see cref="Cursor.ConsumeAsync"/>. Guarded by the cursor's lock.</summary>
internal sealed class ConsumeLoop
{
    /// <summary>The offset of the entry that the loop is processing under at-least-once delivery, or null.</summary>
    public Offset? InFlight { get; set; }
}
