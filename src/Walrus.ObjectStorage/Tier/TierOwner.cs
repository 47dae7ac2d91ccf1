using System.Globalization;
using System.Text;

namespace Walrus.ObjectStorage;

/// <summary>
/// The ownership marker in tiered storage. It identifies the only cluster that may write there (docs/internals/formats/tier.md).
/// </summary>
/// <param name="Cluster">The cluster's ID.</param>
/// <param name="Tier">
/// The tiered storage's random ID. The cluster's metadata also holds this ID, so an unrelated object store is detected.
/// </param>
/// <param name="Epoch">
/// How many times a new cluster has taken over the storage (<c>restore --adopt</c>). It orders the manifests of different clusters.
/// </param>
/// <param name="IsAdopting">
/// True while <c>restore --adopt</c> attaches the objects. The cluster then modifies nothing in tiered storage.
/// </param>
internal sealed record TierOwner(string Cluster, Guid Tier, int Epoch, bool IsAdopting)
{
    public const string Key = "owner";
    public const string Manifests = "manifests/";

    private const int BytesMax = 256;

    /// <summary>Reads the ownership marker. Returns null if it does not exist.</summary>
    /// <exception cref="ObjectStoreException">The object cannot be read or is corrupt.</exception>
    public static async Task<TierOwner?> ReadAsync(IObjectStore store, CancellationToken cancellationToken) =>
        await store.ReadAsync(Key, BytesMax, cancellationToken) is not { } bytes ? null
        : Encoding.ASCII.GetString(bytes).TrimEnd().Split(' ') is ["walrus-tier-1", var cluster, var tier, var epoch, var state]
            && Guid.TryParse(tier, out Guid id) && state is "active" or "adopting"
            && int.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? new TierOwner(cluster, id, number, state == "adopting")
        : throw new ObjectStoreException(
            $"{store.NameOf(Key)} is corrupt or was written by a newer version: restore that object, or upgrade Walrus");

    /// <summary>Returns the epoch in a key that <see cref="ManifestKey"/> produced, or null for any other key.</summary>
    public static int? EpochOfManifest(string key) =>
        key.StartsWith(Manifests, StringComparison.Ordinal)
        && key[Manifests.Length..].Split('-', '.') is [{ Length: >= 5 } epoch, { Length: 19 } version, { Length: 17 } time, "json"]
        && (version + time).All(char.IsAsciiDigit)
        && int.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? number
            : null;

    public byte[] Encode() => Encoding.ASCII.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"walrus-tier-1 {Cluster} {Tier} {Epoch} {(IsAdopting ? "adopting" : "active")}\n"));

    /// <summary>Returns the key for a manifest. A newer manifest sorts after an older one, regardless of clock skew.</summary>
    public string ManifestKey(long metadataVersion, DateTimeOffset time) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{Manifests}{Epoch:D5}-{metadataVersion:D19}-{time.UtcDateTime:yyyyMMddHHmmssfff}.json");
}
