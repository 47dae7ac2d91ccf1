using System.Collections.Frozen;
using System.Collections.Immutable;
using Walrus.Broker.Configuration;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>Converts between the access table and the native protocol's JSON documents.</summary>
internal static class AccessMapper
{
    private const string Open = "open";
    private const string Required = "required";

    private static readonly FrozenDictionary<string, Operation> Operations =
        Enum.GetValues<Operation>().Where(operation => operation != Operation.None).ToFrozenDictionary(Word, StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, ResourceKind> Resources =
        Enum.GetValues<ResourceKind>().Where(resource => resource != ResourceKind.None).ToFrozenDictionary(Word, StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, LoginBy> LoginKinds =
        Enum.GetValues<LoginBy>().ToFrozenDictionary(Word, StringComparer.Ordinal);

    /// <summary>Builds the ACCESS response, which contains no credentials.</summary>
    public static AccessDocument Of(AccessTable table, TokenOptions? tokens) => new(
        table.Mode == AccessMode.Open ? Open : Required,
        [.. table.Users.Values.Select(user => Of(user, tokens))],
        [.. table.Grants.Select(Of)]);

    public static UserDocument Of(User user, TokenOptions? tokens)
    {
        string[] mechanisms = [.. user.Credentials.Select(credential => credential.Mechanism.NameOf()).Order(StringComparer.Ordinal)];
        return new UserDocument(user.Name, user.IsAdministrator, mechanisms, user.SentBytesMax, user.ReceivedBytesMax)
        {
            LoginBy = LoginByOf(user),
            RejectsTokens = TokenPolicy.RejectsForItsPassword(user, tokens),
        };
    }

    /// <summary>Exports the whole table, including credentials, as a patch that recreates it in an empty cluster.</summary>
    public static AccessPatch Save(AccessTable table) => new()
    {
        Mode = table.Mode == AccessMode.Open ? Open : Required,
        Users =
        [
            .. table.Users.Values.Select(static user => new UserPatch(user.Name)
            {
                IsNew = true,
                IsAdministrator = user.IsAdministrator,
                LoginBy = LoginByOf(user),
                Credentials = CredentialsOf(user),
                SentBytesMax = user.SentBytesMax,
                ReceivedBytesMax = user.ReceivedBytesMax,
            }),
        ],
        Grants = [.. table.Grants.Select(Of)],
        RevokedUsers = table.Revocations.IsEmpty ? null : [.. table.Revocations.Keys.Where(table.IsRevoked)],
    };

    public static string? LoginByOf(User user) => user.LoginBy == LoginBy.Password ? null : Word(user.LoginBy);

    public static CredentialDocument[] CredentialsOf(User user) =>
    [
        .. user.Credentials.Select(static key =>
            new CredentialDocument(key.Mechanism.NameOf(), key.Iterations, [.. key.Salt], [.. key.StoredKey], [.. key.ServerKey])),
    ];

    /// <summary>Converts a patch to changes of <paramref name="table"/>, or returns why the patch is invalid.</summary>
    public static (ImmutableArray<AccessChange> Changes, string? Problem) Read(AccessPatch patch, AccessTable table)
    {
        ImmutableArray<AccessChange>.Builder changes = ImmutableArray.CreateBuilder<AccessChange>();
        string? problem = null;
        foreach (UserPatch user in patch.Users ?? [])
        {
            problem ??= Read(user, table.Users.GetValueOrDefault(user.Name), changes);
        }

        foreach (string name in patch.DropUsers ?? [])
        {
            // A user who logs in with a certificate or token may have grants but no entry in the user table.
            bool isKnown = table.Users.ContainsKey(name) || (name != Grant.Any && table.Grants.Any(grant => grant.IsOfUser(name)));
            problem ??= isKnown ? null : $"user {name} does not exist";
            changes.Add(new RevokeUser(name));
        }

        changes.AddRange((patch.RevokedUsers ?? []).Select(static name => new RevokeUser(name)));
        foreach ((GrantDocument grant, bool isNew) in (patch.Grants ?? []).Select(grant => (grant, true))
            .Concat((patch.DropGrants ?? []).Select(grant => (grant, false))))
        {
            if (Read(grant) is { IsValid: true } read)
            {
                changes.Add(isNew ? new AddGrant(read) : new DropGrant(read));
            }
            else
            {
                problem ??= $"invalid grant: {grant.User} {grant.Operation} {grant.Resource} {grant.Name}"
                    + (grant.Name is null or "" ? "; name the resource, or use * for all" : "")
                    + (grant.User is "Group:" or "Group:*" ? "; name a group, or use * for every user" : "");
            }
        }

        switch (patch.Mode)
        {
            case null:
                break;
            case Open or Required:
                changes.Add(new SetMode(patch.Mode == Open ? AccessMode.Open : AccessMode.Required));
                break;
            default:
                problem ??= $"mode must be {Open} or {Required}";
                break;
        }

        return (changes.ToImmutable(), problem ?? (changes.Count == 0 ? "the request contains no changes" : null));
    }

    /// <summary>Describes a grant for the audit log.</summary>
    public static string Describe(Grant grant) => $"{Of(grant).User} from {grant.Host} may {(grant.IsDenied ? "not " : "")}"
        + $"{Describe(grant.Operation, grant.Resource, grant.Name)}{(grant.Pattern == NamePattern.Prefix ? "*" : "")}";

    public static string Describe(Operation operation, ResourceKind resource, string name) => $"{Word(operation)} {Word(resource)} {name}";

    private static string? Read(UserPatch patch, User? known, ImmutableArray<AccessChange>.Builder changes)
    {
        if (patch.LoginBy is not null && patch.Name.Contains(':', StringComparison.Ordinal))
        {
            return $"{patch.Name} cannot be limited, because a user's name has no ':'; "
                + "map its certificate to another name with --client-cert-rules, or grant to the certificate's subject";
        }

        if (patch.IsNew == (known is not null))
        {
            string fix = patch.LoginBy is null ? "" : "; if the name has only grants, create it with --no-password and --login-by";
            return known is null ? $"user {patch.Name} does not exist{fix}" : $"user {patch.Name} already exists";
        }

        User user = known ?? new User(patch.Name);
        LoginBy loginBy = user.LoginBy;
        if (patch.LoginBy is { } kind && !LoginKinds.TryGetValue(kind, out loginBy))
        {
            return $"login_by of user {patch.Name} must be certificate, token or password";
        }

        if (patch.LoginBy == "password" && (patch.Credentials?.Count ?? user.Credentials.Length) == 0)
        {
            return $"user {patch.Name} has no password; give it one first";
        }

        user = user with
        {
            LoginBy = loginBy,
            IsAdministrator = patch.IsAdministrator ?? user.IsAdministrator,
            SentBytesMax = patch.SentBytesMax is { } sent ? sent == 0 ? null : sent : user.SentBytesMax,
            ReceivedBytesMax = patch.ReceivedBytesMax is { } received ? received == 0 ? null : received : user.ReceivedBytesMax,
        };
        if (patch.Credentials is { } credentials)
        {
            // Each added credential becomes the newest, so add them in reverse to make the first in the list the newest.
            user = credentials.Reverse().Aggregate(user with { Credentials = [] }, (present, next) => present.With(
                new ScramCredential(
                    ScramMechanisms.Find(next.Mechanism), next.Iterations, [.. next.Salt], [.. next.StoredKey], [.. next.ServerKey])));
        }

        changes.Add(new SetUser(user));
        return user.IsValid ? null : $"invalid user: {patch.Name}";
    }

    public static GrantDocument Of(Grant grant)
    {
        GrantDocument document = new(
            GrantDocument.GroupPrefix + grant.User,
            Word(grant.Operation),
            Word(grant.Resource),
            grant.Name,
            grant.Pattern == NamePattern.Prefix,
            grant.Host,
            grant.IsDenied);
        return grant.IsGroup ? document : document.ForUser(grant.User);
    }

    private static Grant Read(GrantDocument grant) => new(
        grant.IsGroup ? grant.User[GrantDocument.GroupPrefix.Length..] : grant.User,
        grant.Host,
        Resources.GetValueOrDefault(grant.Resource ?? ""),
        grant.Name,
        grant.IsPrefix ? NamePattern.Prefix : NamePattern.Literal,
        Operations.GetValueOrDefault(grant.Operation ?? ""), grant.IsDenied) { IsGroup = grant.IsGroup };

    /// <summary>Converts an enum name to kebab case, such as <c>alter-configs</c>.</summary>
    public static string Word<T>(T value)
        where T : struct, Enum =>
        string.Concat(
            value.ToString().Select((letter, at) =>
                char.IsUpper(letter) ? (at == 0 ? "" : "-") + char.ToLowerInvariant(letter) : letter.ToString()));
}
