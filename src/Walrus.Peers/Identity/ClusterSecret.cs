using System.Security.Cryptography;

namespace Walrus.Peers;

/// <summary>The random key that all members of a cluster share. A peer proves its membership by signing a challenge with it.</summary>
public sealed class ClusterSecret : IEquatable<ClusterSecret>
{
    /// <summary>The length of the key and of a signature.</summary>
    public const int Length = HMACSHA256.HashSizeInBytes;

    private readonly byte[] _key;

    private ClusterSecret(byte[] key) => _key = key;

    /// <summary>The raw key, to persist or to send to a joining node. Never log it.</summary>
    public ReadOnlySpan<byte> Key => _key;

    /// <summary>Creates a key from the system's cryptographic random number generator.</summary>
    public static ClusterSecret Generate() => new(RandomNumberGenerator.GetBytes(Length));

    /// <summary>Copies a stored key. Returns null unless it has <see cref="Length"/> bytes.</summary>
    public static ClusterSecret? From(ReadOnlySpan<byte> key) => key.Length == Length ? new ClusterSecret(key.ToArray()) : null;

    /// <summary>
    /// Signs a message with HMAC-SHA-256. Callers prefix the message with a label for its purpose, so that a signature made for one purpose
    /// is not valid for another.
    /// </summary>
    public byte[] Sign(ReadOnlySpan<byte> message) => HMACSHA256.HashData(_key, message);

    /// <summary>Checks a signature in constant time.</summary>
    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        CryptographicOperations.FixedTimeEquals(Sign(message), signature);

    /// <inheritdoc/>
    public bool Equals(ClusterSecret? other) => other is not null && CryptographicOperations.FixedTimeEquals(_key, other._key);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClusterSecret);

    /// <inheritdoc/>
    public override int GetHashCode() => _key[0];
}
