namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Paths of the API. Taken apart before they are decoded, because a topic may be called <c>a/b</c>. Pure.</summary>
internal static class ApiPaths
{
    /// <summary>What all of them begin with.</summary>
    public const string Prefix = "/api/v1/";

    /// <summary>The parts of such as <c>topics/a%2Fb?limit=1</c>, and what stands behind the question mark.</summary>
    public static (string[] Path, string Query) Parse(string target)
    {
        int mark = target.IndexOf('?', StringComparison.Ordinal);
        return ([.. (mark < 0 ? target : target[..mark]).Split('/').Select(Uri.UnescapeDataString)], mark < 0 ? "" : target[(mark + 1)..]);
    }
}
