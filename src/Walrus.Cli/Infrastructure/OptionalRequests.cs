using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>Requests that only supply a warning. Their failure, such as a missing grant, must not fail the command.</summary>
internal static class OptionalRequests
{
    /// <summary>Returns the response, or null if the request fails. Null means "unknown", never "does not exist".</summary>
    public static async Task<T?> OrUnknownAsync<T>(this Task<T> request)
        where T : class
    {
        try
        {
            return await request;
        }
        catch (WalrusException)
        {
            return null;
        }
    }
}
