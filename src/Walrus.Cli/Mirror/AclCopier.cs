using Walrus.Backup;
using Walrus.Cli.Access;
using Walrus.Cli.Common;
using Walrus.Mirroring.Clients;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Mirror;

/// <summary>Adds the source's ACLs to the target. It removes nothing, and cannot copy users, because Kafka exports no passwords.</summary>
internal sealed class AclCopier(KafkaSource source, RetryingClient target, Action<string> warn)
{
    public async Task CopyAsync(CancellationToken cancellationToken)
    {
        // Deny entries go first, so that an interrupted copy grants nothing that the source denies.
        var missing = (await FindMissingAsync(cancellationToken)).OrderByDescending(static grant => grant.IsDenied).ToArray();
        foreach (var grants in missing.Chunk(AccessChange.ChangesMax))
        {
            await target.RetryAsync(client => client.ChangeAccessAsync(new() { Grants = grants }, cancellationToken), cancellationToken);
        }
    }

    /// <summary>Returns the ACLs that the target lacks, and warns of the other differences.</summary>
    public async Task<GrantDocument[]> FindMissingAsync(CancellationToken cancellationToken)
    {
        GrantDocument[] wanted = [.. (await source.ListAclsAsync(cancellationToken)).Select(Convert).OfType<GrantDocument>()];
        var present = await target.RetryAsync(client => client.AccessAsync(cancellationToken), cancellationToken);
        foreach (var grant in present.Grants.Except(wanted))
        {
            warn($"only the target has this ACL: {grant.User} may {(grant.IsDenied ? "not " : "")}{grant.Operation} {grant.Resource} "
                + $"{grant.Name}{(grant.IsPrefix ? "*" : "")}");
        }

        var users = present.Users.Select(static user => user.Name).Append("*");
        var granted = wanted.Where(static grant => !grant.IsGroup).Select(static grant => grant.User);
        foreach (var name in granted.Except(users, StringComparer.Ordinal))
        {
            warn($"{name} has ACLs, but is not a user of the target: run `users create`, unless it has a certificate or token");
        }

        if (present.Mode == "open" && wanted.Length > 0)
        {
            warn("the target admits anonymous clients, to which no ACL applies: run `access required`");
        }

        return [.. wanted.Except(present.Grants)];
    }

    private GrantDocument? Convert(SourceAcl acl)
    {
        if (acl.Grant is { } grant && acl.Principal.Split(':', 2) is ["User", _] or ["Group", not "*"])
        {
            return GrantReview.Normalize(grant);
        }

        var problem = $"Walrus has no equivalent of the ACL for {acl.Principal} on {acl.Name}";
        if (acl.Grant is { IsDenied: true })
        {
            throw new CliException(ExitCode.Refused, $"{problem}, which denies access: omit --acls, and add the grants yourself");
        }

        warn($"{problem}, so it is not copied");
        return null;
    }
}
