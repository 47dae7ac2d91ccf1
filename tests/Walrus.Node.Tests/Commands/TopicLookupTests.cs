using System.Buffers;
using System.Text;
using Walrus.Broker.Frontends.Native.Commands;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Node.Tests.Commands;

/// <summary>What a client is told of a topic that this node does not know.</summary>
public sealed class TopicLookupTests
{
    private static readonly TopicName Topic = new("late");

    private readonly ManualTime _time = new();

    [Fact]
    public async Task Search_WhenTheClusterKnowsOfNone_SaysThatThereIsNone() =>
        (await AnswerAsync(_ => new ValueTask<bool>(true))).ShouldBeError(ServerErrorCode.UnknownTopic, "late");

    [Fact]
    public async Task Search_WhenNobodyLeads_SaysThatItMayBeTriedAgain() =>
        (await AnswerAsync(_ => new ValueTask<bool>(false))).ShouldBeError(ServerErrorCode.Unavailable, "topic late", "no leader");

    [Fact]
    public async Task Search_WithoutAnAnswerInTime_SaysThatItMayBeTriedAgain()
    {
        Task<string> answer = AnswerAsync(async cancelled =>
        {
            await Task.Delay(Timeout.Infinite, cancelled);
            return true;
        });
        _time.Advance(MetadataLease.TopicLookupMax);

        (await answer).ShouldStartWith("ERR unavailable: ");
    }

    private async Task<string> AnswerAsync(Func<CancellationToken, ValueTask<bool>> catchUp)
    {
        TopicSearch search = await new TopicLookup(new EmptyView(), catchUp, _time).FindAsync(Topic);
        search.Topic.ShouldBeNull();
        ArrayBufferWriter<byte> frame = new();
        Reply.Of(search.Error).WriteTo(frame);
        return Encoding.UTF8.GetString(frame.WrittenSpan[sizeof(int)..]); // Behind its length.
    }

    private sealed class EmptyView : IClusterView
    {
        public NodeIncarnation Own => default;

        public ClusterMetadata State => ClusterMetadata.Empty;

        public bool IsLive(NodeId node) => false;

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
