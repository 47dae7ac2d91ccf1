using System.Text.RegularExpressions;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Kubernetes;

/// <summary>Sends the manifest's readiness probe to the running nodes of a cluster.</summary>
internal static partial class ChartProbe
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });
    private static readonly string ProbePath = PathPattern().Match(RepositoryFile.Read(ChartTests.Manifest)).Groups["path"].Value;

    /// <summary>Waits until the disruption budget would allow the eviction of any node.</summary>
    public static async Task WaitForBudgetAsync(TestCluster cluster)
    {
        string? last = null;
        await Wait.UntilAsync(AreAllReadyAsync, "every node passes the probe", () => $"{last}\n{cluster.Logs}");

        async Task<bool> AreAllReadyAsync()
        {
            last = await FindUnreadyAsync(cluster);
            return last is null;
        }
    }

    /// <summary>Returns the response of the first node that fails the probe, or null.</summary>
    public static async Task<string?> FindUnreadyAsync(TestCluster cluster)
    {
        foreach (int node in cluster.Running)
        {
            using HttpResponseMessage response = await Http.GetAsync(new Uri($"http://{cluster[node].Http}{ProbePath}"));
            if (!response.IsSuccessStatusCode)
            {
                return await response.Content.ReadAsStringAsync();
            }
        }

        return null;
    }

    [GeneratedRegex("""readinessProbe:\s+httpGet: \{path: "?(?<path>[^",]+)""", RegexOptions.NonBacktracking)]
    private static partial Regex PathPattern();
}
