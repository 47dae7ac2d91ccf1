using System.Security.Cryptography;

namespace Walrus.Security;

/// <summary>The server side of SCRAM (RFC 5802). An unknown user gets a plausible challenge, which prevents user enumeration.</summary>
/// <param name="mechanism">The SCRAM mechanism.</param>
/// <param name="find">Looks up stored credentials.</param>
/// <param name="nonce">Random text without commas, new for each login.</param>
/// <param name="secret">The key from which a stable fake salt is derived for unknown users.</param>
public sealed class ScramServer(ScramMechanism mechanism, CredentialLookup find, string nonce, byte[] secret) : ILoginExchange
{
    private string _user = "";
    private string _begun = "";
    private string _binding = "";
    private string _theirs = "";
    private string _nonce = "";
    private ScramCredential? _credential;
    private int _messages;

    /// <summary>The user that the client claims to be. It is not authenticated, and is empty before the first message.</summary>
    public string ClaimedUser => _user;

    /// <inheritdoc/>
    public LoginStep Next(ReadOnlySpan<byte> message) => (_messages++, ScramText.Read(message)) switch
    {
        (0, { } first) => Begin(first),
        (1, { } last) => End(last),
        _ => LoginStep.Failed,
    };

    private LoginStep Begin(string message)
    {
        // The message starts with the GS2 header (RFC 5802). Channel binding is not supported, and an authorization identity must equal the
        // user name.
        string[] parts = message.Split(',', 3);
        if (parts.Length < 3
            || parts[0] is not ("n" or "y")
            || (parts[1].Length > 0 && !parts[1].StartsWith("a=", StringComparison.Ordinal)))
        {
            return LoginStep.Failed;
        }

        string[] attributes = parts[2].Split(',');
        if (ScramText.Value(attributes, 0, 'n') is not { } name
            || ScramText.Unescape(name) is not { } user
            || ScramText.Value(attributes, 1, 'r') is not { } theirs
            || (parts[1].Length > 0 && ScramText.Unescape(parts[1][2..]) != user) || attributes.Length > 2)
        {
            return LoginStep.Failed; // Extensions, such as delegation tokens, are not supported.
        }

        _user = user;
        _binding = $"{parts[0]},{parts[1]},";
        _theirs = theirs;
        _nonce = theirs + nonce;
        _credential = find(user, mechanism);
        string salt = Convert.ToBase64String(
            _credential is { } known
                ? known.Salt.AsSpan()
                : mechanism.Sign(secret, ScramText.Bytes(user)).AsSpan(0, ScramCredential.SaltBytes));
        string answer = $"r={_nonce},s={salt},i={_credential?.Iterations ?? ScramCredential.PasswordIterationsDefault}";
        _begun = $"{parts[2]},{answer}";
        return new LoginStep(LoginState.GoesOn, ScramText.Bytes(answer));
    }

    /// <summary>
    /// Whether the client-final message has the expected nonce. Some librdkafka versions prepend the client nonce a second time, which is
    /// accepted. That is safe, because the server nonce prevents replay and the client's proof covers the text as sent.
    /// </summary>
    private bool IsNonce(string? text) =>
        text is not null && text.StartsWith(_theirs, StringComparison.Ordinal) && text.EndsWith(_nonce, StringComparison.Ordinal);

    private LoginStep End(string message)
    {
        int proofAt = message.LastIndexOf(",p=", StringComparison.Ordinal);
        string[] attributes = message.Split(',');
        if (proofAt < 0 || ScramText.Value(attributes, 0, 'c') != Convert.ToBase64String(ScramText.Bytes(_binding))
            || !IsNonce(ScramText.Value(attributes, 1, 'r'))
            || ScramText.Base64(message[(proofAt + 3)..]) is not { } proof || proof.Length != mechanism.BytesOf() || _credential is null)
        {
            return LoginStep.Failed;
        }

        if (find(_user, mechanism) != _credential)
        {
            return LoginStep.Failed; // The credential was changed or deleted during the exchange.
        }

        byte[] said = ScramText.Bytes($"{_begun},{message[..proofAt]}");
        byte[] key = mechanism.Sign(_credential.StoredKey.AsSpan(), said);
        for (int i = 0; i < key.Length; i++)
        {
            key[i] ^= proof[i];
        }

        return CryptographicOperations.FixedTimeEquals(mechanism.Hash(key), _credential.StoredKey.AsSpan())
            ? new LoginStep(
                LoginState.Done,
                ScramText.Bytes($"v={Convert.ToBase64String(mechanism.Sign(_credential.ServerKey.AsSpan(), said))}"),
                _user)
            : LoginStep.Failed;
    }
}
