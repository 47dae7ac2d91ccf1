using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>What a reader does when the topic is not any more what it has read.</summary>
public sealed class ChangedTopicTests
{
    /// <summary>
    /// What takes the place of lost entries is new, whether the reader had read them or began behind them: at the end (null), or at the
    /// offset that it is at.
    /// </summary>
    [Theory]
    [InlineData(0L, false)]
    [InlineData(0L, true)]
    [InlineData(2L, false)]
    [InlineData(null, false)]
    public async Task Read_EntriesBeforeItAreLost_HandsOutWhatTookTheirPlace(long? from, bool isSegmentRemoved)
    {
        MiniBroker broker = new();
        broker.Put("0", "1");
        ManualTime time = new();
        await using FakeServer server = new FakeServer().ServeBytes(broker.Respond);
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        await using WalrusClient client = new(options);
        await client.ConnectAsync().Soon();
        ReadOptions follow = new() { Follow = true };
        await using IAsyncEnumerator<LogEntry> entries =
            client.ReadAsync("logs", from is { } offset ? ReadFrom.Offset(offset) : ReadFrom.End, follow).GetAsyncEnumerator();
        for (long i = from ?? 2; i < 2; i++)
        {
            (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        }

        Task<bool> next = entries.MoveNextAsync().Soon();
        await time.WaitForArmedAsync(2).Soon(); // The requests' deadline and the pause.
        broker.Lose();
        broker.Seal();
        broker.Put("new 1", "new 2");
        if (isSegmentRemoved)
        {
            broker.Trim();
        }

        time.Advance(follow.PollDelayMin);
        (await next).ShouldBeTrue();
        entries.Current.Payload.Text().ShouldBe("new 1");
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        entries.Current.Payload.Text().ShouldBe("new 2");
    }

    /// <summary>Whatever has the new topic where the reader stands: it is not what comes next.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Read_TopicMadeAnew_EndsAsIfThereWereNone(int newEntries)
    {
        MiniBroker broker = new() { TellsId = true };
        broker.Put("0", "1");
        ManualTime time = new();
        await using FakeServer server = new FakeServer().ServeBytes(broker.Respond);
        WalrusClientOptions options = server.Options;
        options.TimeProvider = time;
        await using WalrusClient client = new(options);
        await client.ConnectAsync().Soon();
        ReadOptions follow = new() { Follow = true };
        await using IAsyncEnumerator<LogEntry> entries = client.ReadAsync("logs", ReadFrom.Start, follow).GetAsyncEnumerator();
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();

        Task<bool> next = entries.MoveNextAsync().Soon();
        await time.WaitForArmedAsync(2).Soon(); // The requests' deadline and the pause.
        broker.Remake();
        broker.Put([.. Enumerable.Range(0, newEntries).Select(i => $"of another topic {i}")]);
        time.Advance(follow.PollDelayMin);

        (await Should.ThrowAsync<ServerErrorException>(() => next)).Code.ShouldBe(ServerErrorCode.UnknownTopic);
    }

    [Fact]
    public async Task Read_TopicMadeAnewBetweenAnAnswerAndTheState_EndsAsIfThereWereNone()
    {
        MiniBroker broker = new() { TellsId = true };
        broker.Put("0");
        broker.OnRequest = request =>
        {
            if (request.StartsWith("STATE", StringComparison.Ordinal) && broker.Requests.Contains("READ 1 1"))
            {
                broker.Remake();
                broker.Seal();
                broker.Put("of another topic");
            }
        };
        await using FakeServer server = new FakeServer().ServeBytes(broker.Respond);
        await using WalrusClient client = new(server.Options);
        await using IAsyncEnumerator<LogEntry> entries = client.ReadAsync("logs", ReadFrom.Start).GetAsyncEnumerator();
        (await entries.MoveNextAsync().Soon()).ShouldBeTrue();

        (await Should.ThrowAsync<ServerErrorException>(() => entries.MoveNextAsync().Soon())).Code.ShouldBe(ServerErrorCode.UnknownTopic);
    }
}
