namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Parses API paths. A path is split before it is URL-decoded, because a topic name can contain a slash.</summary>
internal static class ApiPaths
{
    public const string Prefix = "/api/v1/";

    /// <summary>Splits a target such as <c>topics/a%2Fb?limit=1</c> into decoded path segments and the query string.</summary>
    public static (string[] Path, string Query) Parse(string target)
    {
        int mark = target.IndexOf('?', StringComparison.Ordinal);
        return ([.. (mark < 0 ? target : target[..mark]).Split('/').Select(Uri.UnescapeDataString)], mark < 0 ? "" : target[(mark + 1)..]);
    }
}
