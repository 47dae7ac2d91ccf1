using Walrus.Cli.Common;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Access;

internal static class GroupGrants
{
    /// <summary>An older broker would store <c>Group:NAME</c> as a user's name, and report success.</summary>
    public static async Task RequireSupportAsync(WalrusClient client, GrantDocument[] grants, CancellationToken cancellationToken)
    {
        if (Array.Find(grants, static grant => grant.IsGroup) is { } first
            && ((await client.ClusterAsync(cancellationToken)).Level ?? 0) < FormatLevel.Four.Value)
        {
            throw new CliException(
                ExitCode.Refused, $"a grant for {first.User} needs format level 4: upgrade every node, and run `cluster level 4`");
        }
    }
}
