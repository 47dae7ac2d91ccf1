using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Services;

namespace Walrus.Node.Tests.Commands;

/// <summary>PUTs to a topic that nobody here knows, of many clients or of one that does not wait for answers.</summary>
public sealed class PendingLookupQueueTests
{
    private static readonly TopicName Topic = new("unknown");

    private readonly PendingLookupQueue _queue = new();
    private readonly List<int> _begun = [];

    [Fact]
    public async Task Puts_ToATopicThatNobodyKnows_WaitForTheClusterTogetherAndNotOneAfterAnother()
    {
        TaskCompletionSource<TopicSearch> noLeader = new();
        int looking = 0;
        Task<Reply>[] puts = [.. Enumerable.Range(0, 100).Select(number => PutAsync(number, () =>
        {
            looking++;
            return noLeader.Task;
        }))];

        looking.ShouldBe(puts.Length, "each may take as long as a client waits at most");
        noLeader.SetResult(default);
        await Task.WhenAll(puts);
    }

    [Fact]
    public async Task Puts_ThatFindTheirTopicInAnotherOrder_BeginInTheirOwn()
    {
        TaskCompletionSource<TopicSearch> first = new();
        Task<Reply> one = PutAsync(1, () => first.Task);
        Task<Reply> two = PutAsync(2, () => Task.FromResult<TopicSearch>(default));
        _queue.IsLooking(Topic).ShouldBeTrue();
        _begun.ShouldBeEmpty();

        first.SetResult(default);
        await Task.WhenAll(one, two);

        _begun.ShouldBe([1, 2]);
        _queue.IsLooking(Topic).ShouldBeFalse();
    }

    private Task<Reply> PutAsync(int number, Func<Task<TopicSearch>> look) =>
        _queue.RunAsync(Topic, () => new ValueTask<TopicSearch>(look()), _ =>
        {
            _begun.Add(number);
            return new ValueTask<Reply>(Reply.Ok);
        }).AsTask();
}
