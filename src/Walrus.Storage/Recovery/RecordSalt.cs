using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>What the frame checksums of one file start from: in the journal from another number at each place, in packs from the store's own.</summary>
internal readonly record struct RecordSalt(FrameSalt Store, bool IsByPlace)
{
    /// <summary>Of a journal file.</summary>
    public static RecordSalt OfJournal(FrameSalt salt) => new(salt, IsByPlace: true);

    /// <summary>Of a pack.</summary>
    public static RecordSalt OfPack(FrameSalt salt) => new(salt, IsByPlace: false);

    /// <summary>For the record at a byte position of the file.</summary>
    public FrameSalt At(long position) => IsByPlace ? Store.At((int)position) : Store;
}
