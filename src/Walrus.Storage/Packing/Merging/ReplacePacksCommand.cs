using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Merging;

/// <summary>Records in the journal that packs gave way to another one, or to none. When it completes, their files may go.</summary>
internal sealed class ReplacePacksCommand(PacksReplacedBody body, StoreCatalog catalog) : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (!TryAppend(writer, RecordKind.PacksReplaced, default, body))
        {
            return false;
        }

        catalog.Replace(body);

        // The pack in their place takes the room of one of them.
        catalog.ReturnCheckpointRoom((body.Replaced.Count - (body.By is null ? 0 : 1)) * CheckpointSize.OfPack);
        return true;
    }
}
