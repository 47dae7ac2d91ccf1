using System.Runtime.Versioning;
using System.Text;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Node.Tests.Metrics;

/// <summary>The program with OpenTelemetry's variables, against a receiver of the test's own.</summary>
[UnsupportedOSPlatform("windows", "Stops the node with SIGTERM.")]
[Trait("Native", "yes")]
public sealed class OtlpTests : IAsyncLifetime
{
    private readonly TempDirectory _directory = new();
    private readonly Channel<byte[]> _exports = Channel.CreateUnbounded<byte[]>();
    private WebApplication _receiver = null!;
    private int _status = StatusCodes.Status200OK;

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        _receiver = builder.Build();
        _receiver.MapPost("/v1/metrics", async context =>
        {
            using MemoryStream body = new();
            await context.Request.Body.CopyToAsync(body);
            await _exports.Writer.WriteAsync(body.ToArray());
            context.Response.StatusCode = _status;
        });
        await _receiver.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _receiver.DisposeAsync();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("", "", "walrus", "7")]
    [InlineData("orders-log", "service.instance.id=pod-b", "orders-log", "pod-b")]
    public async Task Export_WithAndWithoutNamesInTheEnvironment_NamesServiceAndInstance(
        string service, string attributes, string name, string instance)
    {
        await using NodeProcess node = await StartAsync(("OTEL_SERVICE_NAME", service), ("OTEL_RESOURCE_ATTRIBUTES", attributes));

        string export = Encoding.Latin1.GetString(await _exports.Reader.ReadAsync().AsTask().WaitAsync(Wait.Timeout));

        Attribute(export, "service.name").ShouldBe(name);
        Attribute(export, "service.instance.id").ShouldBe(instance);
    }

    [Fact]
    public async Task Export_ThatIsRefused_IsLogged()
    {
        _status = StatusCodes.Status403Forbidden;
        await using NodeProcess node = await StartAsync();

        (await node.FindLogAsync(static line => line.Contains("OTEL_EXPORTER_OTLP_ENDPOINT", StringComparison.Ordinal)))
            .ShouldContain(_receiver.Urls.Single());
    }

    [Fact]
    public async Task Metrics_WithTheSdkDisabled_AreServedAndNotSent()
    {
        await using NodeProcess node = await StartAsync(("OTEL_SDK_DISABLED", "true"));
        using HttpClient http = new();

        (await http.GetStringAsync(new Uri($"http://{node.Http}/metrics"))).ShouldContain("walrus_node_ready 1");
        (await node.StopAsync()).ShouldBe(0); // An exporter sends what it has when it stops.
        _exports.Reader.Count.ShouldBe(0);
    }

    /// <summary>
    /// The value of a resource's attribute. In protobuf the key is followed by the value's tag and length, then by the tag (a line feed)
    /// and length of the text in it.
    /// </summary>
    private static string Attribute(string export, string key)
    {
        export.ShouldContain(key);
        string rest = export[(export.IndexOf(key, StringComparison.Ordinal) + key.Length)..];
        int text = rest.IndexOf('\n', 2) + 1;
        int lengthBytes = rest[text] < 0x80 ? 1 : 4; // The exporter reserves four bytes for some lengths.
        return rest.Substring(text + lengthBytes, rest[text] & 0x7F);
    }

    private Task<NodeProcess> StartAsync(params (string Name, string Value)[] variables) =>
        NodeProcess.StartAsync(NodeSettings.SmallJournal(_directory.File("data")) with
        {
            NodeId = 7,
            Variables = new Dictionary<string, string>(
                variables.Where(static variable => variable.Value.Length > 0)
                    .Select(static variable => KeyValuePair.Create(variable.Name, variable.Value)))
            {
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = _receiver.Urls.Single(),
                ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "100",
            },
        });
}
