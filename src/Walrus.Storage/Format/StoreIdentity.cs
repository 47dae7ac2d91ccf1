namespace Walrus.Storage.Format;

/// <summary>
/// The random per-store seed (salt) of record header checksums. It keeps a record from another store, or bytes in a client's payload, from
/// being accepted as a valid record.
/// </summary>
internal readonly record struct ChecksumSeed(uint Value)
{
    /// <summary>Mixes the byte position into the seed, so that a record is valid only at its original position.</summary>
    public ChecksumSeed At(int position) => new(Value ^ (uint)position);
}

/// <summary>The store id and checksum seed, written to every file so that files of different stores cannot be mixed.</summary>
internal readonly record struct StoreIdentity(Guid Id, ChecksumSeed Salt);
