using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>
/// Records in the journal that a pack (an immutable data file) now archives a full journal file. Once this is durable, that file can leave
/// the journal.
/// </summary>
internal sealed class PublishPackCommand(PackPublishedBody body, StoreCatalog catalog, bool flushes) : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool NeedsFlush => flushes;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (!writer.Fits(RecordFrame.Bytes + body.Bytes, JournalReserve.Publishing))
        {
            return false;
        }

        writer.AppendControl(RecordKind.PackPublished, default, body);
        catalog.Add(body);
        return true;
    }
}
