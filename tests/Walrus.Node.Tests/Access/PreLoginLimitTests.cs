using System.Net;
using System.Text;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Node.Tests.Access;

public sealed class PreLoginLimitTests : IAsyncLifetime
{
    private const int TooLarge = Authorizer.PreLoginBytesMax + 1;

    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync() => _node = await NodeFixture.StartAsync(new NodeOptions { AdminPassword = "admin" });

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task KafkaRequest_AboveTheLimit_IsAcceptedOnlyAfterLogin()
    {
        using SaslConnection stranger = await SaslConnection.OpenAsync(_node);
        await Should.ThrowAsync<IOException>(stranger.ExchangeAsync(TooLarge, new byte[8]));

        using SaslConnection admin = await SaslConnection.OpenAsync(_node, "admin");
        DescribeGroupsRequest large = new([.. Enumerable.Range(0, 20).Select(number => number + new string('g', 30_000))], false);
        (await admin.CallAsync(ApiKey.DescribeGroups, 0, large.Write, DescribeGroupsResponse.Read)).Groups.Count.ShouldBe(20);
    }

    [Fact]
    public async Task NativeRequest_AboveTheLimit_IsRejectedAtItsHeader_AndAcceptedBehindAPipelinedLogin()
    {
        using RawConnection client = await _node.ConnectAsync();
        string put = "PUT logs ".PadRight(TooLarge, 'a');
        byte[] frame = RawConnection.Frame(Encoding.ASCII.GetBytes(put));
        await client.SendRawAsync(frame[..16]);
        (await client.ReceiveAsync()).ShouldBe("ERR " + AccessErrors.LogIn);
        await client.SendRawAsync(frame[16..]);

        (await client.AskAllAsync("AUTH PLAIN " + Convert.ToBase64String("\0admin\0admin"u8), put)).ShouldBe(["OK", "OK"]);
    }

    [Theory]
    [InlineData(Authorizer.PreLoginBytesMax, HttpStatusCode.OK)]
    [InlineData(TooLarge, HttpStatusCode.Unauthorized)]
    public async Task HttpBody_BeforeLogin_IsLimited(int bytes, HttpStatusCode expected)
    {
        using HttpClient http = new();
        using StringContent body = new("""{"user":"admin","password":"admin"}""".PadRight(bytes), null, "application/json");
        using HttpResponseMessage response = await http.PostAsync(new Uri($"http://{_node.Host.Http}/api/v1/login"), body);
        response.StatusCode.ShouldBe(expected);
    }
}
