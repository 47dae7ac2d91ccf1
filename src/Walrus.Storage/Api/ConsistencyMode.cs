using System.ComponentModel;
using System.Globalization;

namespace Walrus.Storage;

/// <summary>
/// The delivery guarantee of cursors (stored consumer positions) after a crash. The guarantee also holds after power loss, but only with
/// <see cref="FsyncSchedule.SyncEach"/>. With other schedules, power loss may rewind a cursor to its last flushed position.
/// </summary>
public sealed record ConsistencyMode
{
    /// <summary>The most entries that an at-least-once consumer can be configured to read between writes of its position.</summary>
    internal const int CursorPersistEveryMax = 1_000_000;

    private ConsistencyMode(int persistEvery) => PersistEvery = persistEvery;

    /// <summary>
    /// The cursor's position is persisted before the entry is returned. A crash may skip entries that the reader had not finished
    /// processing, but never repeats an entry.
    /// </summary>
    public static ConsistencyMode AtMostOnce { get; } = new(0);

    /// <summary>An alias of <see cref="AtMostOnce"/>. Does not mean exactly-once delivery.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static ConsistencyMode StrictlyAtOnce => AtMostOnce;

    /// <summary>
    /// At-least-once delivery returns entries first and persists the cursor's position later, so many reads share one journal record and
    /// flush. After a crash, at most <c>persistEvery</c> entries are delivered again. An entry or batch counts as processed when the
    /// next one is requested, or at <see cref="Cursor.CommitAsync"/>. Closing the engine does not mark it as processed.
    /// </summary>
    public int PersistEvery { get; }

    /// <summary>True for <see cref="AtMostOnce"/>.</summary>
    public bool IsStrict => PersistEvery == 0;

    /// <inheritdoc cref="PersistEvery"/>
    /// <param name="persistEvery">From 1 to 1,000,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public static ConsistencyMode AtLeastOnce(int persistEvery)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(persistEvery, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(persistEvery, CursorPersistEveryMax);
        return new ConsistencyMode(persistEvery);
    }

    /// <summary>Formats the consistency mode as readable text.</summary>
    public override string ToString() =>
        IsStrict ? "strictly at once" : string.Create(CultureInfo.InvariantCulture, $"at least once, recorded every {PersistEvery}");
}
