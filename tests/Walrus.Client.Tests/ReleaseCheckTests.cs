using System.Collections.Concurrent;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

public sealed class ReleaseCheckTests
{
    private const string Unknown = "ERR unknown command";

    /// <summary>The original Walrus and the 0.1 releases lack WHOAMI. Release 0.2 has it.</summary>
    [Theory]
    [InlineData(Unknown)]
    [InlineData("{}")]
    public async Task Client_AtAnOlderBroker_SendsOnlyTheOriginalCommands(string greeting)
    {
        ConcurrentQueue<string> requests = [];
        await using FakeServer server = new FakeServer { Greeting = greeting }.Serve(request =>
        {
            requests.Enqueue(request);
            return request.Split(' ')[0] switch
            {
                "REGISTER" or "PUT" => "OK",
                "GET" => "OK hello",
                _ => Unknown,
            };
        });
        await using WalrusClient client = new(server.Options);

        Task register = client.RegisterAsync("logs");
        Task delete = client.DeleteAsync("logs");
        await client.PutAsync("logs", "hello").Soon();

        await register.Soon();
        (await Should.ThrowAsync<BrokerTooOldException>(() => delete.Soon())).Message.ShouldMention("0.3", "Upgrade");
        (await client.GetAsync("logs").Soon())!.Value.Text().ShouldBe("hello");
        await Should.ThrowAsync<BrokerTooOldException>(() => client.PutAsync("logs", new byte[] { 0xFF }).Soon());
        requests.Where(static request => request != "DESCRIBE-QUEUE").ShouldBe(["REGISTER logs", "PUT logs hello", "GET logs"]);
    }

    [Fact]
    public async Task Client_AtReleaseZeroThree_SendsEveryCommand()
    {
        await using FakeServer server = new() { Greeting = "{}" };
        await using WalrusClient client = new(server.Options);

        Task delete = client.DeleteAsync("logs");

        FakePeer peer = await server.AcceptAsync();
        (await peer.ReadAsync()).ShouldBe("DESCRIBE-QUEUE");
        await peer.AnswerAsync("ERR invalid request: DESCRIBE-QUEUE requires a JSON object");
        (await peer.ReadAsync()).ShouldBe("DELETE logs");
        await peer.AnswerAsync("OK");
        await delete.Soon();
    }

    [Fact]
    public async Task Producer_AtAnOlderBroker_FailsAtOnce()
    {
        await using FakeServer server = new FakeServer { Greeting = Unknown }.Serve(static _ => new MiniBroker().State());
        await using WalrusConnection walrus = new($"127.0.0.1:{server.Port}");

        await Should.ThrowAsync<BrokerTooOldException>(() => walrus.Producer.ProduceAsync("logs", "key", "value").Soon());
    }
}
