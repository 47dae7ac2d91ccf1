using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Walrus.Security;

/// <summary>A stored SCRAM credential (RFC 5802). It can verify a password, but is not sufficient to log in. Compared by value.</summary>
public sealed record ScramCredential(
    ScramMechanism Mechanism, int Iterations, ImmutableArray<byte> Salt, ImmutableArray<byte> StoredKey, ImmutableArray<byte> ServerKey)
{
    /// <summary>Default PBKDF2 iteration count. Hashing a password with it takes about 6 ms.</summary>
    public const int PasswordIterationsDefault = 8192;

    /// <summary>Minimum PBKDF2 iteration count (RFC 7677).</summary>
    public const int PasswordIterationsMin = 4096;

    /// <summary>Maximum PBKDF2 iteration count. With SASL/PLAIN, the broker pays this cost at every login.</summary>
    public const int PasswordIterationsMax = 100_000;

    /// <summary>Maximum salt length. Generated salts have 16 bytes.</summary>
    public const int SaltBytesMax = 64;

    /// <summary>The salt length for new credentials, in bytes.</summary>
    public const int SaltBytes = 16;

    /// <summary>Whether the mechanism, iteration count, salt and key lengths are valid.</summary>
    public bool IsValid =>
        Mechanism is ScramMechanism.Sha256 or ScramMechanism.Sha512
        && Iterations is >= PasswordIterationsMin and <= PasswordIterationsMax
        && Salt.Length is >= 1 and <= SaltBytesMax
        && StoredKey.Length == Mechanism.BytesOf()
        && ServerKey.Length == Mechanism.BytesOf();

    /// <summary>Derives a credential from a password and a random salt of <see cref="SaltBytes"/> bytes.</summary>
    public static ScramCredential Of(
        ScramMechanism mechanism, string password, ReadOnlySpan<byte> salt, int iterations = PasswordIterationsDefault) =>
        OfStretched(mechanism, mechanism.Stretch(password, salt, iterations), salt, iterations);

    /// <summary>Derives a credential from a salted password (the PBKDF2 output), as Kafka's admin clients send it.</summary>
    public static ScramCredential OfStretched(
        ScramMechanism mechanism, ReadOnlySpan<byte> stretched, ReadOnlySpan<byte> salt, int iterations) => new(
        mechanism,
        iterations,
        [.. salt],
        [.. mechanism.Hash(mechanism.Sign(stretched, "Client Key"u8))],
        [.. mechanism.Sign(stretched, "Server Key"u8)]);

    /// <summary>Verifies a password with a constant-time comparison.</summary>
    public bool Matches(string password)
    {
        ScramCredential given = Of(Mechanism, password, Salt.AsSpan(), Iterations);
        return CryptographicOperations.FixedTimeEquals(given.StoredKey.AsSpan(), StoredKey.AsSpan());
    }

    /// <inheritdoc/>
    public bool Equals(ScramCredential? other) =>
        other is not null && Mechanism == other.Mechanism && Iterations == other.Iterations
        && Salt.AsSpan().SequenceEqual(other.Salt.AsSpan()) && StoredKey.AsSpan().SequenceEqual(other.StoredKey.AsSpan())
        && ServerKey.AsSpan().SequenceEqual(other.ServerKey.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        HashCode hash = default;
        hash.AddBytes(StoredKey.AsSpan());
        return hash.ToHashCode();
    }
}
