using System.Text.Json;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Finds out on a new connection whether the broker is older than release 0.3. Its requests need no grant.</summary>
internal static class ReleaseCheck
{
    /// <summary>Takes the response to <see cref="NodeProbe.GreetAsync"/>. Call it after the login.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public static async Task<bool> IsTooOldAsync(Wire wire, Response greeting, CancellationToken cancellationToken)
    {
        if (greeting.Kind == ResponseKind.Error)
        {
            return true;
        }

        if (NamesItsLevel(greeting))
        {
            return false;
        }

        // Releases 0.2 and 0.3 greet alike. Only 0.3 knows this command, and rejects it for its missing arguments.
        Response response = await FrameExchange.AskAsync(wire, RequestKind.DescribeQueue, cancellationToken).ConfigureAwait(false);
        return response.Kind == ResponseKind.Error && ServerErrors.Classify(response.ErrorMessage) == ServerErrorCode.UnknownCommand;
    }

    private static bool NamesItsLevel(Response greeting)
    {
        try
        {
            Utf8JsonReader json = new(greeting.Payload);
            JsonElement identity = JsonElement.ParseValue(ref json);
            return identity.ValueKind == JsonValueKind.Object && identity.TryGetProperty("level", out _);
        }
        catch (JsonException malformed)
        {
            throw new IOException("the server does not speak Walrus's client protocol", malformed);
        }
    }
}
