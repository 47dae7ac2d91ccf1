using System.Net.Http.Json;
using Walrus.Broker.Configuration;

namespace Walrus.Node.Tests.Http;

public sealed class RegistryModeTests
{
    [Theory]
    [InlineData("On", 200, 200)]
    [InlineData("ReadOnly", 200, 422)]
    [InlineData("Off", 404, 404)]
    public async Task Registry_InEachMode_AllowsOnlyItsRequests(string mode, int read, int write)
    {
        await using NodeFixture node =
            await NodeFixture.StartAsync(new NodeOptions { SchemaRegistry = Enum.Parse<ConsoleMode>(mode), Console = ConsoleMode.Off });
        using HttpClient http = new();

        using HttpResponseMessage registered =
            await http.PostAsJsonAsync(new Uri($"http://{node.Host.Http}/subjects/a/versions"), new { schema = "\"int\"" });

        ((int)(await node.HttpGetAsync("/subjects")).Status, (int)registered.StatusCode).ShouldBe((read, write));
    }
}
