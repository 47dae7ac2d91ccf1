using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Walrus.Broker;
using Walrus.Testing.Processes;

namespace Walrus.Node.Tests.Http;

[Trait("Run", "long")]
public sealed class OutageApiTests
{
    [Fact]
    public async Task Api_WithoutAMajority_NeverReportsThatNothingIsThere()
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new() { HttpPort = 0 }, nodes: 3, timeout.Token);
        using HttpClient http = new() { BaseAddress = new Uri(cluster.HttpAddressOf(3), "/api/v1/") };
        using HttpResponseMessage created = await http.PostAsJsonAsync("topics", new { name = "orders", partitions = 1 }, timeout.Token);
        created.EnsureSuccessStatusCode();
        (await StatusOfAsync("topics/newer")).ShouldBe(HttpStatusCode.NotFound);
        (await IsCompleteAsync("topics")).ShouldBeTrue();

        cluster.Kill(1);
        cluster.Kill(2);

        (await StatusOfAsync("topics/orders/entries?time=1")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await StatusOfAsync("topics/orders/entries?partition=1")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await StatusOfAsync("topics/newer")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await IsCompleteAsync("topics")).ShouldBeFalse();
        (await IsCompleteAsync("groups")).ShouldBeFalse();

        async Task<bool> IsCompleteAsync(string list) => (bool)(await http.GetFromJsonAsync<JsonNode>(list, timeout.Token))!["complete"]!;

        async Task<HttpStatusCode> StatusOfAsync(string path)
        {
            using HttpResponseMessage response = await http.GetAsync(new Uri(path, UriKind.Relative), timeout.Token);
            return response.StatusCode;
        }
    }
}
