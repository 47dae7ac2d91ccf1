using System.Threading.Channels;
using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

public sealed class StatusBatcherTests
{
    private static readonly NodeId Peer = new(2);

    private readonly Channel<(int Entries, TaskCompletionSource<ReplicaStatus[]?> Response)> _sent =
        Channel.CreateUnbounded<(int, TaskCompletionSource<ReplicaStatus[]?>)>();

    private readonly StatusBatcher _batcher;

    public StatusBatcherTests() => _batcher = new StatusBatcher(async (_, entries) =>
    {
        TaskCompletionSource<ReplicaStatus[]?> response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _sent.Writer.WriteAsync((entries.Length, response));
        return await response.Task;
    });

    [Fact]
    public async Task Queries_WhileARequestIsInFlight_ShareTheNextOne()
    {
        Task<ReplicaStatus?> first = QueryAsync(Peer);
        TaskCompletionSource<ReplicaStatus[]?> inFlight = (await _sent.Reader.ReadAsync().Soon()).Response;
        Task<ReplicaStatus?>[] later = [.. Enumerable.Range(0, 1_000).Select(_ => QueryAsync(Peer))];

        inFlight.SetResult([new ReplicaStatus(true, null)]);

        (await first.Soon())!.Value.AcceptsLeader.ShouldBeTrue();
        (int entries, TaskCompletionSource<ReplicaStatus[]?> next) = await _sent.Reader.ReadAsync().Soon();
        entries.ShouldBe(1_000);
        later.ShouldAllBe(query => !query.IsCompleted);
        next.SetResult([.. Enumerable.Range(0, entries).Select(index => new ReplicaStatus(index == 7, null))]);
        (await Task.WhenAll(later).Soon()).Index().Where(it => it.Item!.Value.AcceptsLeader).Select(it => it.Index).ShouldBe([7]);
    }

    [Fact]
    public async Task Query_WhileAnotherPeerIsSilent_IsSent_AndAResponseOfTheWrongLengthCountsAsNone()
    {
        _ = QueryAsync(new NodeId(3));
        await _sent.Reader.ReadAsync().Soon();

        Task<ReplicaStatus?> query = QueryAsync(Peer);
        (await _sent.Reader.ReadAsync().Soon()).Response.SetResult([]);

        (await query.Soon()).ShouldBeNull();
    }

    private Task<ReplicaStatus?> QueryAsync(NodeId node) =>
        _batcher.QueryAsync(node, new ConfirmLeaderRequest(new SegmentId(Partition(1), Segment(1)), Epoch(1)));
}
