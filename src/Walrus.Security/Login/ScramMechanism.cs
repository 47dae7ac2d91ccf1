using System.Security.Cryptography;

namespace Walrus.Security;

/// <summary>A SCRAM mechanism. The values match Kafka's wire codes.</summary>
public enum ScramMechanism : byte
{
    /// <summary>An unknown or unsupported mechanism.</summary>
    None = 0,

    /// <summary>SCRAM-SHA-256.</summary>
    Sha256 = 1,

    /// <summary>SCRAM-SHA-512.</summary>
    Sha512 = 2,
}

/// <summary>The hash functions of the mechanisms.</summary>
public static class ScramMechanisms
{
    /// <summary>The supported mechanisms, strongest first.</summary>
    public static IReadOnlyList<ScramMechanism> All { get; } = [ScramMechanism.Sha512, ScramMechanism.Sha256];

    /// <summary>Returns the SASL mechanism name.</summary>
    public static string NameOf(this ScramMechanism mechanism) => mechanism == ScramMechanism.Sha512 ? "SCRAM-SHA-512" : "SCRAM-SHA-256";

    /// <summary>Finds a mechanism by its SASL name. Returns None for an unknown name.</summary>
    public static ScramMechanism Find(string name) => name switch
    {
        "SCRAM-SHA-256" => ScramMechanism.Sha256,
        "SCRAM-SHA-512" => ScramMechanism.Sha512,
        _ => ScramMechanism.None,
    };

    /// <summary>Returns the hash length in bytes.</summary>
    internal static int BytesOf(this ScramMechanism mechanism) =>
        mechanism == ScramMechanism.Sha512 ? SHA512.HashSizeInBytes : SHA256.HashSizeInBytes;

    internal static byte[] Hash(this ScramMechanism mechanism, ReadOnlySpan<byte> data) =>
        mechanism == ScramMechanism.Sha512 ? SHA512.HashData(data) : SHA256.HashData(data);

    internal static byte[] Sign(this ScramMechanism mechanism, ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) =>
        mechanism == ScramMechanism.Sha512 ? HMACSHA512.HashData(key, data) : HMACSHA256.HashData(key, data);

    /// <summary>Computes SCRAM's SaltedPassword with PBKDF2, which is deliberately slow.</summary>
    internal static byte[] Stretch(this ScramMechanism mechanism, string password, ReadOnlySpan<byte> salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(
            password,
            salt,
            iterations,
            mechanism == ScramMechanism.Sha512 ? HashAlgorithmName.SHA512 : HashAlgorithmName.SHA256,
            mechanism.BytesOf());
}
