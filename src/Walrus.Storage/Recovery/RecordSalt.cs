using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>A file's checksum seed: position-dependent in journal files and constant in packs.</summary>
internal readonly record struct RecordSalt(FrameSalt Store, bool IsByPlace)
{
    public static RecordSalt OfJournal(FrameSalt salt) => new(salt, IsByPlace: true);

    public static RecordSalt OfPack(FrameSalt salt) => new(salt, IsByPlace: false);

    /// <summary>Returns the seed for a record at <paramref name="position"/>.</summary>
    public FrameSalt At(long position) => IsByPlace ? Store.At((int)position) : Store;
}
