using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>Authenticates the clients of all front ends. A wrong password or token is audited, and its response is delayed.</summary>
internal sealed class Authenticator(Func<ClusterMetadata> state, JwtValidator? tokens, AuditLog audit, TimeProvider time)
{
    /// <summary>Delay before the response to a failed authentication.</summary>
    public static readonly TimeSpan LoginPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The SASL mechanism that sends the password in clear text.</summary>
    public const string Plain = "PLAIN";

    private const string Certificate = "certificate";
    private const int NonceBytes = 18;

    private readonly GroupSetPool _groups = new();
    private readonly PasswordVerifier _passwords = new(static (credential, password) => credential.Matches(password));

    /// <summary>The enabled SASL mechanisms.</summary>
    public IReadOnlyList<string> Mechanisms { get; } =
        [
            .. ScramMechanisms.All.Select(mechanism => mechanism.NameOf()),
            Plain,
            .. tokens is null ? [] : new[] { OAuthBearerMessage.Mechanism },
        ];

    public TokenWarnings? TokenWarnings { get; } = tokens is null ? null : new(tokens, audit);

    /// <summary>The rules of <c>--client-cert-rules</c>. Without them, a certificate's user is its common name.</summary>
    public SubjectRules? CertificateRules { get; init; }

    private LoginPolicy Policy =>
        field ??= TokenPolicy.ForLogins(tokens?.Options) with { HasCertificateRules = CertificateRules is not null };

    /// <summary>Whether a mechanism sends a secret in clear text.</summary>
    public static bool NeedsTls(string mechanism) => mechanism is Plain or OAuthBearerMessage.Mechanism;

    /// <summary>Starts a SASL exchange. Null when the mechanism is not enabled.</summary>
    public SaslExchange? Begin(string mechanism)
    {
        if (!Mechanisms.Contains(mechanism, StringComparer.Ordinal))
        {
            return null;
        }

        ScramMechanism scram = ScramMechanisms.Find(mechanism);
        return new SaslExchange(mechanism, scram == ScramMechanism.None ? null : new ScramServer(
            scram,
            (user, kind) => PasswordUsers.FindCredential(state().Access, user, kind),
            Convert.ToBase64String(RandomNumberGenerator.GetBytes(NonceBytes)),
            state().Seed.ToByteArray()));
    }

    /// <summary>Processes the next message of the session's SASL exchange.</summary>
    public async ValueTask<LoginStep> NextAsync(ClientSession session, ReadOnlyMemory<byte> message)
    {
        AccessTable table = state().Access;
        string mechanism = session.Login?.Mechanism ?? "SASL";
        LoginStep step = session.Login?.Scram?.Next(message.Span) ?? LoginStep.Failed;
        if (step.State == LoginState.GoesOn)
        {
            return step;
        }

        string? claimed = session.Login?.Scram?.ClaimedUser;
        session.Login = null;
        session.TokenFailure = null;
        bool isLoggedIn = await (mechanism switch
        {
            Plain when PlainServer.Parse(message.Span) is var (user, password) => LogInAsync(session, mechanism, user, password),
            OAuthBearerMessage.Mechanism when OAuthBearerMessage.Read(message.Span) is { } token => LogInAsync(session, mechanism, token),
            OAuthBearerMessage.Mechanism => RejectAsync(session, mechanism, message.Length > FrameLimits.LoginBytesMax
                ? JwtValidator.TooLarge(message.Length - JwtValidator.SaslBytes)
                : new LoginFailure("the SASL message has no bearer token")),
            _ when step.User is { } user => AdmitAsync(session, mechanism, user, LoginTerms.At(table, user) with { UsedPassword = true }),
            _ => RejectAsync(session, mechanism, WrongPassword(claimed)),
        });
        return isLoggedIn ? new LoginStep(LoginState.Done, step.Token, session.User) : LoginStep.Failed;
    }

    /// <summary>Logs in with a clear-text password.</summary>
    public async ValueTask<bool> LogInAsync(ClientSession session, string mechanism, string user, string password)
    {
        long startedAt = time.GetTimestamp();
        ScramCredential? credential = state().Access.Users.GetValueOrDefault(user)?.NewestCredential;
        bool isMatch = password.Length > 0 && await _passwords.VerifyAsync(session.Host, credential, password);
        AccessTable table = state().Access; // The password may have changed while the check was queued.
        if (!isMatch || table.Users.GetValueOrDefault(user)?.NewestCredential != credential)
        {
            return await RejectAsync(session, mechanism, WrongPassword(user), time.GetElapsedTime(startedAt));
        }

        return await AdmitAsync(session, mechanism, user, LoginTerms.At(table, user) with { UsedPassword = true });
    }

    /// <summary>Logs in with a bearer token.</summary>
    public async ValueTask<bool> LogInAsync(ClientSession session, string mechanism, string token)
    {
        (ValidatedToken? valid, LoginFailure? failure) = await CheckAsync(token);
        if (valid is null)
        {
            return await RejectAsync(session, mechanism, failure!);
        }

        return await LogInAsync(session, mechanism, valid.Value);
    }

    /// <summary>Logs in with a result of <see cref="CheckAsync"/>.</summary>
    public async ValueTask<bool> LogInAsync(ClientSession session, string mechanism, ValidatedToken token)
    {
        LoginTerms terms = LoginTerms.At(state().Access, token.User) with
        {
            UsedToken = true,
            Policy = Policy,
            Expires = token.Ends,
            Groups = _groups.Intern(token.Groups),
            DisplayName = token.DisplayName,
            Lookalike = tokens is null ? null : TokenPolicy.FindLookalike(token.User, tokens.Options, CertificateRules),
        };
        if (FindConflict(session, token.User, terms) is { } conflict)
        {
            return await RejectAsync(session, mechanism, new LoginFailure(conflict));
        }

        return await AdmitAsync(session, mechanism, token.User, terms);
    }

    /// <summary>Validates a token, and applies <see cref="TokenPolicy"/>.</summary>
    public async ValueTask<(ValidatedToken? Token, LoginFailure? Failure)> CheckAsync(string token)
    {
        if (tokens is null)
        {
            return (null, new LoginFailure("token logins are disabled, because this node was started without --token-issuer"));
        }

        (ValidatedToken? valid, LoginFailure? failure) = await tokens.CheckAsync(token);
        if (valid is null)
        {
            return (null, failure);
        }

        if (TokenPolicy.FindProblem(valid.Value, state().Access, tokens.Options) is { } problem)
        {
            return (null, new LoginFailure(problem));
        }

        TokenWarnings!.Add(valid.Value, state());
        return (valid, null);
    }

    /// <summary>
    /// Logs in with a certificate that TLS has validated. A certificate that maps to no user leaves the client anonymous, and free to use
    /// SASL.
    /// </summary>
    public void LogIn(ClientSession session, X509Certificate2 certificate)
    {
        string? subject = SubjectName.Format(certificate.SubjectName);
        string? user = subject is null ? null
            : CertificateRules is null ? certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false)
            : CertificateRules.Map(subject);
        if (string.IsNullOrEmpty(user))
        {
            audit.LoginFailed(session, Certificate, $"the certificate subject '{subject}' maps to no user; check --client-cert-rules");
            return;
        }

        AccessTable table = state().Access;
        session.Enter(user, LoginTerms.At(table, user) with { Subject = subject, Policy = Policy });
        if (!session.NeedsLogin(table))
        {
            audit.LoggedIn(session, Certificate);
        }
        else if (session.FindWrongKind(table) is null)
        {
            // The wrong kind is audited with the first rejected request, because a client often sends its password next.
            audit.LoginFailed(session, Certificate, WhyEnded(table, user, session.Terms));
        }
    }

    /// <summary>The name is untrusted input, so one that no user can have stays out of the log.</summary>
    private static string WrongPassword(string? user) =>
        user is not null && new User(user).IsValid
            ? $"{AccessErrors.WrongNameOrPassword} (user '{user}')"
            : AccessErrors.WrongNameOrPassword;

    private static string WhyEnded(AccessTable table, string user, LoginTerms terms)
    {
        if (terms.FindWrongKind(table, user) is { } wrongKind)
        {
            return wrongKind;
        }

        if (terms.Lookalike is { } lookalike && lookalike.TakesGrantsIn(table))
        {
            return TokenPolicy.Explain(lookalike, table);
        }

        return $"user {user} was deleted; recreate it with `walrus-cli users create` to allow logins again";
    }

    /// <summary>As in Kafka, the first SASL login replaces a certificate's user. Re-authentication must keep the same user.</summary>
    private string? FindConflict(ClientSession session, string user, LoginTerms terms) =>
        session is { User: { } current, Terms.Subject: null } && current != user
            ? $"re-authentication cannot change the user from {current} to {user}"
            : terms.HoldIn(state().Access, user) ? null : WhyEnded(state().Access, user, terms);

    private ValueTask<bool> AdmitAsync(ClientSession session, string mechanism, string user, LoginTerms terms)
    {
        if (FindConflict(session, user, terms) is { } conflict)
        {
            return RejectAsync(session, mechanism, conflict);
        }

        session.Enter(user, terms, time);
        audit.LoggedIn(session, mechanism);
        return ValueTask.FromResult(true);
    }

    private ValueTask<bool> RejectAsync(ClientSession session, string mechanism, LoginFailure failure)
    {
        session.TokenFailure = failure;
        if (!failure.IsTransient)
        {
            audit.TokenRejected(failure.Reason);
        }

        return RejectAsync(session, mechanism, failure.IsTransient ? failure.Reason : "the token is invalid");
    }

    /// <summary>
    /// Rejects a login after a delay. The time already spent, <paramref name="elapsed"/>, counts towards the delay, so that timing does not
    /// reveal how long the credential check took.
    /// </summary>
    private async ValueTask<bool> RejectAsync(ClientSession session, string mechanism, string reason, TimeSpan elapsed = default)
    {
        audit.LoginFailed(session, mechanism, reason);
        if (elapsed < LoginPause)
        {
            await Task.Delay(LoginPause - elapsed, time);
        }

        return false;
    }
}

/// <summary>A SASL exchange in progress.</summary>
/// <param name="Mechanism">The mechanism's name.</param>
/// <param name="Scram">The state of a SCRAM exchange; null for mechanisms with a single message.</param>
internal sealed record SaslExchange(string Mechanism, ScramServer? Scram);
