using System.Globalization;
using System.Security.Cryptography;

namespace Walrus.Security;

/// <summary>
/// The client side of SCRAM (RFC 5802). <paramref name="nonce"/> must be random, contain no commas and be new for each login.
/// </summary>
public sealed class ScramClient(ScramMechanism mechanism, string user, string password, string nonce)
{
    private string _begun = $"n={ScramText.Escape(user)},r={nonce}";
    private byte[] _expected = [];

    /// <summary>The client-first message.</summary>
    public byte[] First => ScramText.Bytes(ScramText.NoBinding + _begun);

    /// <summary>Returns the client-final message with the proof, or null if the server-first message is invalid.</summary>
    public byte[]? Prove(ReadOnlySpan<byte> answer)
    {
        string text = ScramText.Read(answer) ?? "";
        string[] attributes = text.Split(',');
        if (ScramText.Value(attributes, 0, 'r') is not { } joint || !joint.StartsWith(nonce, StringComparison.Ordinal)
            || joint.Length == nonce.Length
            || ScramText.Base64(ScramText.Value(attributes, 1, 's')) is not { Length: > 0 and <= ScramCredential.SaltBytesMax } salt
            || !int.TryParse(ScramText.Value(attributes, 2, 'i'), NumberStyles.None, CultureInfo.InvariantCulture, out int iterations)
            || iterations is < ScramCredential.PasswordIterationsMin or > ScramCredential.PasswordIterationsMax)
        {
            return null;
        }

        byte[] stretched = mechanism.Stretch(password, salt, iterations);
        byte[] proof = mechanism.Sign(stretched, "Client Key"u8);
        string last = $"c={Convert.ToBase64String(ScramText.Bytes(ScramText.NoBinding))},r={joint}";
        _begun = $"{_begun},{text},{last}";
        byte[] said = ScramText.Bytes(_begun);
        byte[] signature = mechanism.Sign(mechanism.Hash(proof), said);
        for (int i = 0; i < proof.Length; i++)
        {
            proof[i] ^= signature[i];
        }

        _expected = mechanism.Sign(mechanism.Sign(stretched, "Server Key"u8), said);
        return ScramText.Bytes($"{last},p={Convert.ToBase64String(proof)}");
    }

    /// <summary>Verifies the signature in the server-final message, which authenticates the server.</summary>
    public bool Trusts(ReadOnlySpan<byte> answer) =>
        ScramText.Base64(ScramText.Value((ScramText.Read(answer) ?? "").Split(','), 0, 'v')) is { } signature
        && _expected.Length > 0
        && CryptographicOperations.FixedTimeEquals(signature, _expected);
}
