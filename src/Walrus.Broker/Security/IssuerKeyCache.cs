using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Walrus.Broker.Security;

/// <summary>
/// Keeps the issuer's public keys in a file, for a restart while the issuer is down. The file has the issuer's URL on its first line, and
/// then the key set. A damaged file counts as none.
/// </summary>
internal sealed partial class IssuerKeyCache(string path, Uri issuer, ILogger log)
{
    private string? _saved;

    public IReadOnlyList<SecurityKey> Load()
    {
        try
        {
            return File.ReadAllText(path).Split('\n', 2) is [var owner, var keys] && owner == issuer.AbsoluteUri
                ? [.. new JsonWebKeySet(keys).GetSigningKeys()]
                : [];
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }

    public void Save(string keys)
    {
        try
        {
            if (keys != _saved)
            {
                File.WriteAllText(path, $"{issuer.AbsoluteUri}\n{keys}");
                _saved = keys;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(log, failure.Message);
        }
    }

    [LoggerMessage(1722, LogLevel.Warning, "The token issuer's keys were not saved, so the next start needs the issuer: {Problem}")]
    private static partial void LogNotSaved(ILogger logger, string problem);
}
