using System.Collections.Frozen;
using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Node.SignIn;

namespace Walrus.Node.Options;

/// <summary>The flags of token logins and single sign-on.</summary>
internal sealed class TokenFlags
{
    private const string RiskNames = "password-users, id-tokens, unverified-email";

    private static readonly FrozenDictionary<string, TokenRisks> Risks = new Dictionary<string, TokenRisks>(StringComparer.Ordinal)
    {
        ["password-users"] = TokenRisks.PasswordUsers,
        ["id-tokens"] = TokenRisks.IdTokens,
        ["unverified-email"] = TokenRisks.UnverifiedEmail,
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>The parameters on which the flows and their security depend.</summary>
    private static readonly FrozenSet<string> OwnParameters = FrozenSet.Create(
        StringComparer.Ordinal, "client_id", "client_secret", "code_challenge", "code_challenge_method", "nonce", "redirect_uri",
        "request", "request_uri", "response_mode", "response_type", "scope", "state");

    private readonly Option<Uri?> _issuer = FlagFactory.Flag<Uri?>(
        "--token-issuer", "URL", "Enables OAuth bearer tokens (JWT) from this issuer. Signing keys are found by OpenID Connect discovery.",
        null, "an address such as https://login.example; http is allowed only for localhost", TrySecureUrl);

    private readonly Option<string?> _audience =
        Text("--token-audience", "NAME", "Required audience (aud claim) of bearer tokens.", fallback: "walrus");

    private readonly Option<string?> _userClaim =
        Text("--token-user-claim", "CLAIM", "Bearer token claim that contains the user name.", "the name of a claim", "sub");

    private readonly Option<string?> _keys =
        Text("--token-keys", "PATH", "JSON Web Key Set file with the signing keys of --token-issuer. Replaces discovery.", "a path");

    private readonly Option<string?> _ca = Text(
        "--token-ca", "PATH", "PEM file with the CAs of --token-issuer (default: the system's). Changes need no restart.", "a path");

    private readonly Option<string[]> _groupsClaims =
        List("--token-groups-claim", "CLAIM", "Token claims with the groups for Group: grants, such as roles or realm_access.roles.");

    private readonly Option<string[]> _clients =
        List("--token-client", "ID", "Accepts tokens only from these OAuth clients, the console and the CLI (default: from all).");

    private readonly Option<string?> _scope = Text("--token-scope", "SCOPE", "Accepts only tokens with this scope.");

    private readonly Option<string[]> _allow =
        List("--token-allow", "KIND", $"Accepts tokens that are rejected by default: {RiskNames}.");

    private readonly Option<string[]> _signInScopes =
        List("--sign-in-scope", "SCOPE", "Scopes that the console and walrus-cli login request besides openid.");

    private readonly Option<string[]> _signInParameters = List(
        "--sign-in-parameter", "NAME=VALUE", "Parameters that the console and walrus-cli login add to their request, such as audience.");

    private readonly Option<string?> _cliClient =
        Text("--cli-client-id", "ID", "Enables walrus-cli login, with this public OAuth client of --token-issuer.");

    private readonly Option<string?> _consoleClient =
        Text("--console-client-id", "ID", "Enables single sign-on in the console, with this OAuth client of --token-issuer.");

    private readonly Option<string?> _consoleSecret =
        Text("--console-client-secret-file", "PATH", "File with the secret of --console-client-id. Changes need no restart.", "a path");

    private readonly Option<Uri?> _consoleUrl = FlagFactory.Flag<Uri?>(
        "--console-url", "URL", "The console's URL in a browser, for single sign-on (default: the request's host).",
        null, "an address without a path, such as https://walrus.example",
        static (string text, out Uri? url) => TrySecureUrl(text, out url) && url!.PathAndQuery == "/");

    /// <summary>The flags without which a node is less protected.</summary>
    public Option[] Security => [_issuer, _audience, _userClaim, _keys, _groupsClaims, _clients, _scope];

    public Option[] All =>
        [.. Security, _ca, _allow, _signInScopes, _signInParameters, _cliClient, _consoleClient, _consoleSecret, _consoleUrl];

    /// <summary>Adds the settings, or returns a usage error.</summary>
    public OptionsOutcome Apply(ParseResult parsed, NodeOptions options)
    {
        (string? file, string? secret) = (parsed.GetValue(_consoleSecret), null);
        if ((FindProblem(parsed) ?? (file is null ? null : SecretFile.Read(_consoleSecret.Name, file, out secret))) is { } problem)
        {
            return new OptionsOutcome.UsageError(problem);
        }

        if (parsed.GetValue(_issuer) is not { } issuer)
        {
            return new OptionsOutcome.Run(options);
        }

        (string? console, string? cli) = (parsed.GetValue(_consoleClient), parsed.GetValue(_cliClient));
        return new OptionsOutcome.Run(options with
        {
            Tokens = new(issuer, parsed.GetValue(_audience)!, parsed.GetValue(_userClaim)!, parsed.GetValue(_keys))
            {
                GroupsClaims = Values(_groupsClaims),
                Clients = Values(_clients) is [_, ..] clients ? [.. clients.Concat([console, cli]).OfType<string>()] : [],
                RequiredScope = parsed.GetValue(_scope),
                AllowedRisks = Values(_allow).Aggregate(TokenRisks.None, static (all, kind) => all | Risks[kind]),
                SignInScopes =
                    ["openid", .. string.Join(' ', Values(_signInScopes)).Split(' ').Except(["openid", ""], StringComparer.Ordinal)],
                SignInParameters = Values(_signInParameters).Select(static pair => pair.Split('=', 2))
                    .ToDictionary(static pair => pair[0], static pair => pair[1], StringComparer.Ordinal),
                CaFile = parsed.GetValue(_ca),
                CliClientId = cli,
            },
            ConsoleSignIn = console is null ? null : new(console, ReadSecret, parsed.GetValue(_consoleUrl), new OpenIdConnectFlow())
            {
                FindSecretProblem = () => file is null ? null : SecretFile.Read(_consoleSecret.Name, file, out _),
            },
        });

        string[] Values(Option<string[]> flag) => parsed.GetValue(flag) ?? [];

        // The previous secret stays in use while the file is being replaced.
        string? ReadSecret() =>
            secret = file is not null && SecretFile.Read(_consoleSecret.Name, file, out string? current) is null ? current : secret;
    }

    private string? FindProblem(ParseResult parsed)
    {
        string? problem = FindWithout(
            _issuer, _ca, _groupsClaims, _clients, _scope, _allow, _signInScopes, _signInParameters, _cliClient, _consoleClient);
        problem ??= FindWithout(_consoleClient, _consoleSecret, _consoleUrl);
        if (IsSet(_keys) && Array.Find<Option>([_consoleClient, _ca], IsSet) is { } discovering)
        {
            problem ??= $"{discovering.Name} needs discovery: omit --token-keys.";
        }

        if (parsed.GetValue(_allow)?.FirstOrDefault(static kind => !Risks.ContainsKey(kind)) is { } unknown)
        {
            problem ??= $"--token-allow: '{unknown}' is not one of {RiskNames}.";
        }

        if (parsed.GetValue(_ca) is { } file && OAuthClient.CheckCaFile(file) is { } unusable)
        {
            problem ??= $"{unusable}.";
        }

        return problem ?? FindInvalidParameter(parsed.GetValue(_signInParameters) ?? []);

        bool IsSet(Option flag) => parsed.GetResult(flag) is { Implicit: false };

        string? FindWithout(Option required, params Option[] flags) =>
            !IsSet(required) && flags.FirstOrDefault(IsSet) is { } flag ? $"{flag.Name} requires {required.Name}." : null;
    }

    private static string? FindInvalidParameter(string[] pairs)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (string pair in pairs)
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 }])
            {
                return $"--sign-in-parameter: '{pair}' is not NAME=VALUE.";
            }

            if (OwnParameters.Contains(name))
            {
                return $"--sign-in-parameter: the sign-in sets {name} itself; " + (name == "scope" ? "use --sign-in-scope." : "remove it.");
            }

            if (!seen.Add(name))
            {
                return $"--sign-in-parameter: {name} is set twice; remove one.";
            }
        }

        return null;
    }

    private static Option<string?> Text(string name, string value, string description, string rule = "a name", string? fallback = null) =>
        FlagFactory.Flag(name, value, description, fallback, rule, FlagFactory.TryNotEmpty);

    private static Option<string[]> List(string name, string value, string description) => new(name)
    {
        HelpName = $"{value},...",
        Description = $"{description} Can be repeated.",
        CustomParser = result =>
        {
            string[] items = [.. result.Tokens.SelectMany(static token => token.Value.Split(',', StringSplitOptions.TrimEntries))];
            if (items.Contains(""))
            {
                result.AddError($"{name}: a value is empty.");
            }

            return items;
        },
    };

    private static bool TrySecureUrl(string text, out Uri? url) => Uri.TryCreate(text, UriKind.Absolute, out url)
        && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback));
}
