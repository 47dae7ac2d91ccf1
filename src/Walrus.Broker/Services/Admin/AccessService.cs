using System.Collections.Immutable;
using Walrus.Broker.Configuration;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Services;

/// <summary>Changes users and grants for all front ends. A change is a compare-and-set on the table's version.</summary>
internal sealed class AccessService(
    IClusterView view,
    MetadataUpdater metadata,
    Func<CancellationToken, ValueTask<bool>> catchUp,
    StateBudgets budgets,
    TokenOptions? tokens,
    bool requiresLogins)
{
    private readonly ConditionalUpdater _updater = new(view, metadata, catchUp, MetadataError.AccessChanged);

    public IdentityDocument Identify(ClientSession session) => new(
        session.User,
        session.Terms.DisplayName,
        [.. session.Terms.Groups?.Order(StringComparer.Ordinal).AsEnumerable() ?? []],
        tokens?.GroupsClaims.Count > 0,
        tokens is not { SeesAllGroups: false },
        tokens?.CliClientId is { } client
            ? new(tokens.Issuer.OriginalString, client, tokens.SignInScopes) { Parameters = tokens.SignInParameters }
            : null)
    {
        Level = FormatLevel.Newest.Value,
    };

    /// <summary>Returns the users and grants as this node knows them.</summary>
    public AccessDocument Describe() => AccessMapper.Of(view.State.Access, tokens);

    public UserDocument Describe(User user) => AccessMapper.Of(user, tokens);

    /// <summary>Names the side effects of a patch that has just been applied to <paramref name="before"/>.</summary>
    public IEnumerable<string> FindWarnings(AccessTable before, AccessPatch patch)
    {
        List<string?> warnings = [];
        foreach (UserPatch changed in patch.Users ?? [])
        {
            if (view.State.Access.Users.TryGetValue(changed.Name, out User? after))
            {
                UserDocument? old = before.Users.TryGetValue(changed.Name, out User? known) ? Describe(known) : null;
                warnings.Add(UserWarnings.OfChange(old, Describe(after)));
            }
        }

        return warnings.OfType<string>();
    }

    /// <summary>Returns why a user who logs in only with tokens may not get a password, or null for any other change.</summary>
    public string? FindTokenLockout(AccessTable table, User changed)
    {
        bool hasOnlyTokens = table.Users.GetValueOrDefault(changed.Name) is { LoginBy: LoginBy.Token, Credentials.IsEmpty: true };
        if (!hasOnlyTokens || changed.LoginBy != LoginBy.Token || !TokenPolicy.RejectsForItsPassword(changed, tokens))
        {
            return null;
        }

        return $"user {changed.Name} is limited to tokens, and a password would lock them out; "
            + "give the password to another user, or start every node with --token-allow password-users";
    }

    /// <summary>Returns why the cluster cannot enforce these grants, or null.</summary>
    public string? FindUnenforceable(IEnumerable<Grant> grants) => grants.Select(grant => grant switch
    {
        { IsGroup: true, IsDenied: true } when tokens is { SeesAllGroups: false } =>
            $"a token without groups could avoid the deny for Group:{grant.User}; {TokenPolicy.GroupDenyFix}",
        _ => null,
    }).FirstOrDefault(static problem => problem is not null);

    /// <summary>Applies a patch from the native protocol or the HTTP API.</summary>
    public async ValueTask<BrokerError?> ApplyAsync(ClientSession session, AccessPatch patch)
    {
        string? problem = null;
        BrokerError? error = await UpdateAsync(session, state =>
        {
            (ImmutableArray<AccessChange> changes, problem) = AccessMapper.Read(patch, state.Access);
            problem ??= FindUnenforceable(changes.OfType<AddGrant>().Select(static add => add.Grant));
            foreach (SetUser set in changes.OfType<SetUser>())
            {
                problem ??= FindTokenLockout(state.Access, set.User);
            }

            if (requiresLogins && changes.Contains(new SetMode(AccessMode.Open)))
            {
                problem ??= "this node has an administrator's password, and would not start again in an open cluster; "
                    + "first restart every node with --allow-open-access, or without the password";
            }

            return problem is null ? changes : [];
        });
        return problem is null ? error : BrokerError.Invalid(AccessErrors.InvalidAccess(problem));
    }

    /// <summary>
    /// Applies the changes that <paramref name="plan"/> returns for the current metadata. The plan may run repeatedly. Returns null on
    /// success. <paramref name="session"/> is null for a change by the embedding process.
    /// </summary>
    public Task<BrokerError?> UpdateAsync(ClientSession? session, Func<ClusterMetadata, ImmutableArray<AccessChange>> plan) =>
        _updater.UpdateAsync(state =>
        {
            ImmutableArray<AccessChange> changes = plan(state);
            (AccessTable after, AccessRejection rejection) = AccessChanges.Apply(state.Access, state.Access.Version, changes);
            if (rejection == AccessRejection.TooMany)
            {
                CountRejection(state.Access, changes);
            }

            return changes.IsEmpty ? default(Result<MetadataCommand?>)
                : rejection == AccessRejection.None && FindEmptyPassword(state.Access, changes) is { } user
                    ? BrokerError.Invalid(AccessErrors.InvalidAccess($"the password of user {user} is empty; choose another one"))
                : LocksOut(session, state.Access, after) ? BrokerError.Rejected(MetadataResult.Reject(MetadataError.NoAdministrator))
                : new ChangeAccess(state.Access.Version, changes);
        });

    /// <summary>Returns a user to whom the changes give an empty password, or null.</summary>
    private static string? FindEmptyPassword(AccessTable table, ImmutableArray<AccessChange> changes) => changes.OfType<SetUser>()
        .Select(static set => set.User)
        .FirstOrDefault(user => user.Credentials.Except(table.Users.GetValueOrDefault(user.Name)?.Credentials ?? [])
            .Any(PasswordUsers.IsEmpty))?.Name;

    /// <summary>
    /// Whether the changes must be rejected because they remove the last administrator password. Only an administrator who has logged in
    /// without a password may do that. The check runs before the Raft proposal instead of in the state machine, because nodes of every
    /// release must apply a committed command identically.
    /// </summary>
    private static bool LocksOut(ClientSession? session, AccessTable before, AccessTable after)
    {
        return after.Mode == AccessMode.Required && HasPassword(before) && !HasPassword(after)
            && !(session is { User: { } user, Terms.UsedPassword: false } && after.Users.GetValueOrDefault(user)?.IsAdministrator == true);

        static bool HasPassword(AccessTable table) => table.Users.Values.Any(static one => one.IsAdministrator && !one.Credentials.IsEmpty);
    }

    private void CountRejection(AccessTable table, ImmutableArray<AccessChange> changes)
    {
        int users = table.Users.Count + changes.Count(change => change is SetUser set && !table.Users.ContainsKey(set.User.Name));
        int grants = table.Grants.Count + changes.Count(change => change is AddGrant add && !table.Grants.Contains(add.Grant));
        (StateBudget budget, int entries) = users > AccessTable.UsersMax ? (budgets.Users, users) : (budgets.Grants, grants);
        budget.Reject(entries * StateBudgets.AccessEntryBytes, budget.Limit);
    }
}
