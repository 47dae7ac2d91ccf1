using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing.Merging;

/// <summary>Records a pack merge or deletion. The old files can be deleted once it completes.</summary>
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

        // The old files no longer take up space in the metadata checkpoint. A merged file takes over the space of one of them.
        catalog.ReleaseCheckpointSpace((body.Replaced.Count - (body.By is null ? 0 : 1)) * CheckpointSize.OfPack);
        return true;
    }
}
