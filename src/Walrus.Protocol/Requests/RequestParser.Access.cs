using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    /// <summary>Parses <c>AUTH mechanism [base64]</c>, which starts a login, and <c>AUTH CONTINUE base64</c>, which continues it.</summary>
    private static Request ParseAuth(in ReadOnlySequence<byte> arguments)
    {
        // An oversized token is passed on, so that the node logs its size.
        int bytesMax = FrameLimits.LoginBytesMax * (new SequenceReader<byte>(arguments).IsNext("OAUTHBEARER "u8) ? 8 : 1);
        if (arguments.Length > Base64.GetMaxEncodedToUtf8Length(bytesMax) + NameRules.CharsMax)
        {
            return Request.Rejected(AccessErrors.LoginTooLong);
        }

        string[] words = Encoding.UTF8.GetString(arguments).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return words switch
        {
            [] => Request.Rejected(AccessErrors.AuthRequiresMechanism),
            [var mechanism] when mechanism != LoginWords.Continue =>
                new Request { Kind = RequestKind.Auth, Login = new LoginRequest(mechanism, ReadOnlyMemory<byte>.Empty) },
            [var mechanism, var text] when TryBase64(text, out byte[]? message) =>
                new Request
                {
                    Kind = RequestKind.Auth,
                    Login = new LoginRequest(mechanism == LoginWords.Continue ? null : mechanism, message),
                },
            _ => Request.Rejected(AccessErrors.AuthRequiresBase64),
        };
    }

    /// <summary>Parses <c>ACCESS</c>, which lists users and grants, and <c>ACCESS json</c>, which changes them.</summary>
    private static Request ParseAccess(in ReadOnlySequence<byte> argument)
    {
        if (IsBlank(argument))
        {
            return new Request { Kind = RequestKind.Access };
        }

        try
        {
            Utf8JsonReader reader = new(argument);
            return JsonSerializer.Deserialize(ref reader, ProtocolJson.Default.AccessPatch) is { } patch
                ? new Request { Kind = RequestKind.SetAccess, Access = patch }
                : Request.Rejected(AccessErrors.InvalidAccess("not a JSON object"));
        }
        catch (JsonException fault)
        {
            return Request.Rejected(AccessErrors.InvalidAccess(fault.Message));
        }
    }

    private static bool TryBase64(string text, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = new byte[text.Length];
        bool isGood = Convert.TryFromBase64String(text, bytes, out int length);
        bytes = isGood ? bytes[..length] : null;
        return isGood;
    }
}
