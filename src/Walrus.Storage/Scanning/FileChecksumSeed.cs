using Walrus.Storage.Format;

namespace Walrus.Storage.Scanning;

/// <summary>A file's checksum seed: position-dependent in journal files and constant in packs.</summary>
internal readonly record struct FileChecksumSeed(ChecksumSeed Store, bool IsByPlace)
{
    public static FileChecksumSeed OfJournal(ChecksumSeed salt) => new(salt, IsByPlace: true);

    public static FileChecksumSeed OfPack(ChecksumSeed salt) => new(salt, IsByPlace: false);

    /// <summary>Returns the seed for a record at <paramref name="position"/>.</summary>
    public ChecksumSeed At(long position) => IsByPlace ? Store.At((int)position) : Store;
}
