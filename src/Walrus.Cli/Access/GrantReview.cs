using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Cli.Access;

/// <summary>Finds the reasons why a valid grant change may not have the intended effect.</summary>
internal static class GrantReview
{
    private const string Any = "*";
    private const string KafkaPrefix = "User:";

    /// <summary>Converts Kafka's principal <c>User:NAME</c> to the user name, which cannot contain a colon.</summary>
    public static string UserOf(string principal) =>
        principal.StartsWith(KafkaPrefix, StringComparison.Ordinal) ? principal[KafkaPrefix.Length..] : principal;

    /// <summary>Converts a grant whose user is written as Kafka's principal.</summary>
    public static GrantDocument Normalize(GrantDocument grant) => grant.IsGroup ? grant : grant.ForUser(UserOf(grant.User));

    /// <summary>Whether the grant's name or prefix matches a resource name.</summary>
    public static bool Matches(GrantDocument grant, string name) =>
        grant.IsPrefix ? name.StartsWith(grant.Name, StringComparison.Ordinal) : grant.Name == Any || grant.Name == name;

    /// <summary>Returns why a deny would block nobody, or null.</summary>
    public static string? FindUselessDeny(GrantDocument grant, AccessDocument access)
    {
        if (!grant.IsDenied)
        {
            return null;
        }

        if (access.Users.Any(user => user.Name == grant.User && user.IsAdministrator))
        {
            return $"a deny does not apply to the administrator '{grant.User}': use a user without that role";
        }

        return HostPattern.Parse(grant.Host).IsValid ? null : MatchesNoClient(grant);
    }

    /// <summary>Returns the warnings about adding a grant.</summary>
    public static IEnumerable<string> OfAdded(GrantDocument grant, AccessDocument access)
    {
        var isSubject = grant.User.Contains('=', StringComparison.Ordinal);
        if (grant.User != Any && !isSubject && !grant.IsGroup && !access.Users.Any(user => user.Name == grant.User))
        {
            var nearest = NearestWord.Find(grant.User, access.Users.Select(static user => user.Name));
            yield return $"user '{grant.User}' does not exist{(nearest is null ? "" : $" (did you mean '{nearest}'?)")}: "
                + "the grant applies to a later user with that name, and until then to a token or, without single sign-on, a certificate";
        }

        if (grant is { IsGroup: false, IsUser: false } && grant.User.StartsWith("group:", StringComparison.OrdinalIgnoreCase))
        {
            yield return $"'{grant.User}' is read as a user's name: a group begins with exactly {GrantDocument.GroupPrefix}";
        }

        if (grant is { IsGroup: true, IsDenied: true })
        {
            yield return $"a provider can leave {grant.User} out of a token, and this deny then does not apply: "
                + "prefer allow grants alone, for the groups that need access";
        }

        if (!HostPattern.Parse(grant.Host).IsValid)
        {
            yield return MatchesNoClient(grant);
        }

        if (grant.Name != Any && grant.Name.AsSpan().ContainsAny("*?,' "))
        {
            yield return $"'{grant.Name}' is matched literally: a grant has one name, and only a trailing * is a wildcard";
        }

        foreach (var deny in access.Grants.Where(other => other.IsDenied && !grant.IsDenied && Covers(other, grant)))
        {
            yield return $"another grant overrides this one: {Describe(deny)}";
        }

        if (FindBypass(grant, access) is { } bypass)
        {
            yield return bypass;
        }
    }

    /// <summary>Returns a warning if a topic grant matches none of <paramref name="topics"/>, and otherwise null.</summary>
    public static string? FindMissingTopic(GrantDocument grant, IReadOnlyList<string> topics)
    {
        if (grant.Resource != "topic" || grant.Name == Any || topics.Any(topic => Matches(grant, topic)))
        {
            return null;
        }

        var suggestion = NearestWord.Find(grant.Name, topics) is { } nearest ? $" (did you mean '{nearest}'?)" : "";
        return $"no topic in `topics list` matches '{grant.Name}{(grant.IsPrefix ? Any : "")}'{suggestion}: "
            + "the grant applies when such a topic exists";
    }

    /// <summary>Returns the warnings about removing a grant. <paramref name="remaining"/> is the state after the removal.</summary>
    public static IEnumerable<string> OfRemoved(GrantDocument grant, AccessDocument remaining)
    {
        foreach (var other in remaining.Grants.Where(other => Covers(other, grant) || Covers(grant, other)))
        {
            yield return $"another grant still applies: {Describe(other)}";
        }

        if (FindBypass(grant, remaining) is { } bypass)
        {
            yield return bypass;
        }
    }

    public static string Describe(GrantDocument grant) =>
        $"{grant.User} {(grant.IsDenied ? "may not" : "may")} {grant.Operation} {grant.Resource} {grant.Name}{(grant.IsPrefix ? Any : "")}"
        + (grant.Host == Any ? "" : $" from {grant.Host}");

    private static string MatchesNoClient(GrantDocument grant) =>
        $"--from '{grant.Host}' matches no client: use an IP address or a range such as 10.0.0.0/8, not a host name";

    private static string? FindBypass(GrantDocument grant, AccessDocument access)
    {
        if (access.Users.Any(user => user.Name == grant.User && user.IsAdministrator))
        {
            return $"user '{grant.User}' is an administrator, and grants do not apply to administrators";
        }

        return access.Mode == "open" ? "clients that do not log in have full access until you run `access required`" : null;
    }

    /// <summary>Whether <paramref name="wide"/> applies to every request that <paramref name="narrow"/> applies to.</summary>
    private static bool Covers(GrantDocument wide, GrantDocument narrow) =>
        wide.Resource == narrow.Resource
        && (wide.User == Any || wide.User == narrow.User)
        && (wide.Host == narrow.Host || HostPattern.Parse(wide.Host).Matches(narrow.Host))
        && (wide.Operation == "all" || wide.Operation == narrow.Operation)
        && (wide.IsPrefix || wide.Name == Any || !narrow.IsPrefix)
        && Matches(wide, narrow.Name);
}
