using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Client;

/// <summary>Logs a new connection in, before anything else is sent on it.</summary>
internal static class Login
{
    private const int NonceBytes = 18;

    /// <summary>Authenticates with SCRAM, trying the strongest mechanism first.</summary>
    /// <exception cref="LoginFailedException">The login was rejected, or the server signature is invalid.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public static async Task RunAsync(Wire wire, ServerAddress address, string user, string password, CancellationToken cancellationToken)
    {
        string? problem = null;
        foreach (ScramMechanism mechanism in ScramMechanisms.All)
        {
            problem = await TryAsync(wire, mechanism, user, password, cancellationToken).ConfigureAwait(false);
            if (problem is null)
            {
                return;
            }

            if (ServerErrors.Classify(problem) == ServerErrorCode.TlsRequired)
            {
                break; // The broker closes the connection, so another attempt would hide the reason.
            }
        }

        throw new LoginFailedException(
            address,
            ServerErrors.Classify(problem!) == ServerErrorCode.UnknownCommand ? "this broker version does not support logins" : problem!);
    }

    /// <summary>Authenticates with OAUTHBEARER.</summary>
    /// <exception cref="LoginFailedException">The broker rejected the token.</exception>
    /// <exception cref="IOException">The connection ended, or a token cannot be obtained or checked now.</exception>
    public static async Task ShowAsync(
        Wire wire, ServerAddress address, Func<CancellationToken, ValueTask<string>> getToken, CancellationToken cancellationToken)
    {
        string token;
        try
        {
            token = await getToken(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not (OperationCanceledException or LoginFailedException or IOException))
        {
            throw new IOException($"the token callback failed: {failure.Message}", failure);
        }

        try
        {
            byte[] message = OAuthBearerMessage.Write(token);
            if (await AskAsync(wire, OAuthBearerMessage.Mechanism, message, cancellationToken).ConfigureAwait(false) is (null, var problem))
            {
                throw new LoginFailedException(address, problem!);
            }
        }
        catch (IOException closed)
        {
            throw new IOException($"{closed.Message}, as it does while it cannot fetch the token issuer's keys", closed);
        }
    }

    /// <summary>Attempts one SCRAM exchange. Returns null on success, or the reason for the failure.</summary>
    private static async Task<string?> TryAsync(
        Wire wire, ScramMechanism mechanism, string user, string password, CancellationToken cancellationToken)
    {
        ScramClient scram = new(mechanism, user, password, Convert.ToBase64String(RandomNumberGenerator.GetBytes(NonceBytes)));
        (byte[]? answer, string? problem) = await AskAsync(wire, mechanism.NameOf(), scram.First, cancellationToken).ConfigureAwait(false);
        if (answer is null)
        {
            return problem;
        }

        if (scram.Prove(answer) is not { } proof)
        {
            return "the broker's SCRAM challenge is invalid";
        }

        (answer, problem) = await AskAsync(wire, LoginWords.Continue, proof, cancellationToken).ConfigureAwait(false);
        return answer is null ? problem : scram.Trusts(answer) ? null : "the broker's SCRAM signature is invalid: it may be an impostor";
    }

    private static async Task<(byte[]? Answer, string? Problem)> AskAsync(
        Wire wire, string word, byte[] message, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> request = new();
        RequestWriter.WriteAuth(request, word, message);
        byte[] body = await FrameExchange.RunAsync(wire, request.WrittenMemory, cancellationToken).ConfigureAwait(false)
            ?? throw new IOException("the broker closed the connection during the login");
        Response response = ResponseParser.Parse(RequestKind.Auth, new ReadOnlySequence<byte>(body));
        string text = Encoding.UTF8.GetString(response.Payload);
        text = text.StartsWith(LoginWords.Continue, StringComparison.Ordinal) ? text[LoginWords.Continue.Length..].Trim() : text;
        byte[] bytes = new byte[text.Length];
        return response.Kind switch
        {
            ResponseKind.Ok when Convert.TryFromBase64String(text, bytes, out int length) => (bytes[..length], null),
            ResponseKind.Error => (null, response.ErrorMessage),
            _ => (null, "the server does not speak Walrus's client protocol"),
        };
    }
}
