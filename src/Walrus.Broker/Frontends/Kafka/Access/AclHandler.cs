using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>
/// Handles the ACL, SCRAM credential and quota APIs. They use the same users and grants as the native protocol and the HTTP API.
/// </summary>
internal sealed class AclHandler(KafkaContext context, AccessService updater, AuditLog audit)
{
    /// <summary>A list of all ACLs takes up to 15 MB before its memory is reserved.</summary>
    private readonly ConcurrencyLimit _describing = new(1);

    private const string UserKind = "User:";
    private const string GroupKind = Protocol.GrantDocument.GroupPrefix;

    public static bool Takes(object request) =>
        request is DescribeAclsRequest or CreateAclsRequest or DeleteAclsRequest or DescribeScramUsersRequest or AlterScramUsersRequest
            or DescribeClientQuotasRequest or AlterClientQuotasRequest;

    /// <summary>Executes an authorized request.</summary>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        DescribeAclsRequest when !await context.Topics.TryCatchUpAsync() => new DescribeAclsResponse(KafkaError.RequestTimedOut, []),
        DescribeScramUsersRequest when !await context.Topics.TryCatchUpAsync() =>
            new DescribeScramUsersResponse(KafkaError.RequestTimedOut, []),
        DescribeAclsRequest describe => await DescribeAsync(describe),
        CreateAclsRequest create => await CreateAsync(call, create),
        DeleteAclsRequest delete => await DeleteAsync(call, delete),
        DescribeScramUsersRequest describe => Describe(describe),
        AlterScramUsersRequest alter => await AlterAsync(call, alter),
        DescribeClientQuotasRequest describe => await context.Topics.TryCatchUpAsync()
            ? new DescribeClientQuotasResponse(KafkaError.None, ClientQuotas.Describe(describe, context.View.State.Access))
            : new DescribeClientQuotasResponse(KafkaError.RequestTimedOut, []),
        AlterClientQuotasRequest alter => await AlterAsync(call, alter),
        _ => throw new InvalidOperationException($"{call.Fields} is not an ACL, SCRAM or quota request."),
    });

    private ValueTask<DescribeAclsResponse> DescribeAsync(DescribeAclsRequest request)
    {
        return _describing.RunAsync(() => ValueTask.FromResult(Build()), CancellationToken.None);

        DescribeAclsResponse Build()
        {
            IEnumerable<Grant> matches = context.View.State.Access.Grants.Where(grant => Means(request.Filter, grant));
            return new DescribeAclsResponse(KafkaError.None, [.. matches.Select(EntryOf)]);
        }
    }

    private async Task<CreateAclsResponse> CreateAsync(KafkaCall call, CreateAclsRequest request)
    {
        Grant?[] grants = [.. request.Entries.Select(GrantOf)];
        if (updater.FindUnenforceable(grants.OfType<Grant>()) is { } problem)
        {
            return new CreateAclsResponse([.. grants.Select(_ => (KafkaError.InvalidRequest, (string?)$"No ACL was added: {problem}."))]);
        }

        IEnumerable<Grant> denialsFirst = grants.OfType<Grant>().OrderByDescending(static grant => grant.IsDenied);
        Dictionary<Grant, KafkaError> errors = await ChangeInBatchesAsync(call, denialsFirst, static grant => new AddGrant(grant));
        return new CreateAclsResponse([.. grants.Select(grant =>
            grant is null
                ? (KafkaError.InvalidRequest, "The ACL has an invalid principal, host, resource, pattern type, operation or permission.")
                : (errors[grant.Value], ReasonOf(errors[grant.Value])))]);

        static string? ReasonOf(KafkaError error) => error == KafkaError.PolicyViolation
            ? $"The cluster would exceed its limit of {AccessTable.GrantsMax} ACLs. Delete unused ones."
            : null;
    }

    private async Task<DeleteAclsResponse> DeleteAsync(KafkaCall call, DeleteAclsRequest request)
    {
        if (!await context.Topics.TryCatchUpAsync())
        {
            return new DeleteAclsResponse([.. request.Filters.Select(static _ => ResultOf([], KafkaError.RequestTimedOut))]);
        }

        if (FindMatches(context.View.State.Access, request) is not { } found)
        {
            return new DeleteAclsResponse([.. request.Filters.Select(static _ => ResultOf([], KafkaError.InvalidRequest))]);
        }

        IEnumerable<Grant> denialsLast = found.SelectMany(static grants => grants).OrderBy(static grant => grant.IsDenied);
        Dictionary<Grant, KafkaError> errors = await ChangeInBatchesAsync(call, denialsLast, static grant => new DropGrant(grant));
        return new DeleteAclsResponse([.. found.Select(grants =>
            ResultOf(grants, grants.Select(grant => errors[grant]).FirstOrDefault(static error => error != KafkaError.None)))]);

        static (KafkaError, IReadOnlyList<AclEntry>) ResultOf(Grant[] grants, KafkaError error) =>
            (error, error == KafkaError.None ? [.. grants.Select(EntryOf)] : []);
    }

    /// <summary>Returns null above a limit. Each filter scans all grants, and the response lists all its matches.</summary>
    private static List<Grant[]>? FindMatches(AccessTable table, DeleteAclsRequest request)
    {
        const int MatchesMax = 2 * AccessTable.GrantsMax;
        if (request.Filters.Count > AccessChange.ChangesMax)
        {
            return null;
        }

        List<Grant[]> found = [];
        int matches = 0;
        foreach (AclFilter filter in request.Filters)
        {
            found.Add([.. table.Grants.Where(grant => Means(filter, grant))]);
            matches += found[^1].Length;
            if (matches > MatchesMax)
            {
                return null;
            }
        }

        return found;
    }

    /// <summary>
    /// Splits a request that exceeds one metadata command, and stops at the first failure. The order of the grants must ensure that a
    /// partial result allows no more than the whole.
    /// </summary>
    private async Task<Dictionary<Grant, KafkaError>> ChangeInBatchesAsync(
        KafkaCall call, IEnumerable<Grant> grants, Func<Grant, AccessChange> changeOf)
    {
        Dictionary<Grant, KafkaError> errors = [];
        KafkaError error = KafkaError.None;
        foreach (Grant[] batch in grants.Distinct().Chunk(AccessChange.ChangesMax))
        {
            if (error == KafkaError.None)
            {
                error = await ChangeAsync(call, _ => [.. batch.Select(changeOf)]);
            }

            Array.ForEach(batch, grant => errors[grant] = error);
        }

        return errors;
    }

    private DescribeScramUsersResponse Describe(DescribeScramUsersRequest request)
    {
        ImmutableSortedDictionary<string, User> users = context.View.State.Access.Users;
        IEnumerable<string> names = request.Users is { Count: > 0 } named ? named
            : users.Values.Where(static user => user.Credentials.Length > 0).Select(static user => user.Name);
        return new DescribeScramUsersResponse(KafkaError.None, [.. names.Select(name =>
            users.GetValueOrDefault(name) is { Credentials.Length: > 0 } user
                ? new ScramUser(name, KafkaError.None,
                    [.. user.Credentials.Select(static key => ((sbyte)key.Mechanism, key.Iterations)).Order()])
                : new ScramUser(name, KafkaError.ResourceNotFound, []))]);
    }

    private async Task<AlterScramUsersResponse> AlterAsync(KafkaCall call, AlterScramUsersRequest request)
    {
        ScramAlteration[] users = ScramAlteration.Of(request);
        (User? User, KafkaError Error, string? Reason)[] results = new (User?, KafkaError, string?)[users.Length];
        KafkaError error = await ChangeAsync(call, table =>
        {
            results = [.. users.Select(user => Apply(user, table))];
            return [.. results.Select(static result => result.User).OfType<User>().Select(static user => new SetUser(user))];
        });
        string? reason = error == KafkaError.PolicyViolation
            ? $"The change would exceed the limit of {AccessTable.UsersMax} users, or leave no administrator with a password."
            : error == KafkaError.InvalidRequest ? $"The request has an invalid user, or more than {AccessChange.ChangesMax} users."
            : null;
        return new AlterScramUsersResponse([.. users.Zip(results, (user, result) =>
            result.Error == KafkaError.None ? (user.Name, error, reason) : (user.Name, result.Error, result.Reason))]);
    }

    private (User? User, KafkaError Error, string? Reason) Apply(ScramAlteration alteration, AccessTable table)
    {
        (User? user, KafkaError error) = alteration.ApplyTo(table);
        if (user is not null && updater.FindTokenLockout(table, user) is { } lockout)
        {
            return (null, KafkaError.UnacceptableCredential, lockout);
        }

        return (user, error, null);
    }

    private async Task<AlterClientQuotasResponse> AlterAsync(KafkaCall call, AlterClientQuotasRequest request)
    {
        List<AlteredQuota> results = [];
        foreach (QuotaEntry entry in request.Entries)
        {
            string? problem = null;
            KafkaError error = await ChangeAsync(call, table =>
            {
                (User? User, string? Problem) changed = ClientQuotas.Apply(entry, table);
                problem = changed.Problem;
                return changed.User is null || request.ValidateOnly ? [] : [new SetUser(changed.User)];
            });
            results.Add(new AlteredQuota(entry.Entity, problem is null ? error : KafkaError.InvalidRequest, problem));
        }

        return new AlterClientQuotasResponse(results);
    }

    private async ValueTask<KafkaError> ChangeAsync(KafkaCall call, Func<AccessTable, ImmutableArray<AccessChange>> plan)
    {
        using AuditScope scope = audit.Begin(call.Session);
        BrokerError? error = await updater.UpdateAsync(call.Session, state => plan(state.Access));
        return error switch
        {
            null => KafkaError.None,
            { Rejection: MetadataError.None } => KafkaError.RequestTimedOut,
            { Rejection: MetadataError.NoAdministrator or MetadataError.TooManyGrants } => KafkaError.PolicyViolation,
            _ => KafkaError.InvalidRequest,
        };
    }

    private static AclEntry EntryOf(Grant grant) => new(
        (sbyte)grant.Resource,
        grant.Name,
        (sbyte)grant.Pattern,
        (grant.IsGroup ? GroupKind : UserKind) + grant.User,
        grant.Host,
        (sbyte)grant.Operation,
        grant.IsDenied ? AclEntry.Deny : AclEntry.Allow);

    private static Grant? GrantOf(AclEntry entry)
    {
        string kind = entry.Principal.StartsWith(GroupKind, StringComparison.Ordinal) ? GroupKind : UserKind;
        if (!entry.Principal.StartsWith(kind, StringComparison.Ordinal) || entry.Permission is not (AclEntry.Allow or AclEntry.Deny))
        {
            return null;
        }

        Grant grant = new(
            entry.Principal[kind.Length..],
            entry.Host,
            (ResourceKind)entry.Resource,
            entry.Name,
            (NamePattern)entry.Pattern,
            (Operation)entry.Operation,
            entry.Permission == AclEntry.Deny) { IsGroup = kind == GroupKind };
        bool isMalformedRange = grant.Host.Contains('/', StringComparison.Ordinal) && !HostPattern.Parse(grant.Host).IsValid;
        return grant.IsValid && !isMalformedRange ? grant : null;
    }

    private static bool Means(AclFilter filter, Grant grant)
    {
        AclEntry entry = EntryOf(grant);
        return (filter.Resource == AclFilter.Any || filter.Resource == entry.Resource)
            && (filter.Principal is null || filter.Principal == entry.Principal)
            && (filter.Host is null || filter.Host == entry.Host)
            && (filter.Operation == AclFilter.Any || filter.Operation == entry.Operation)
            && (filter.Permission == AclFilter.Any || filter.Permission == entry.Permission)
            && filter.Pattern switch
            {
                AclFilter.Any => filter.Name is null || filter.Name == entry.Name,
                AclFilter.Match => filter.Name is not { } name
                    || entry.Name == name
                    || entry.Name == Grant.Any
                    || (grant.Pattern == NamePattern.Prefix && name.StartsWith(entry.Name, StringComparison.Ordinal)),
                _ => filter.Pattern == entry.Pattern && (filter.Name is null || filter.Name == entry.Name),
            };
    }
}
