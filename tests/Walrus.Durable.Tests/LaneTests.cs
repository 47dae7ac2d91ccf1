using System.Threading.Channels;
using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Outbox;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Durable.Tests;

public sealed class LaneTests
{
    private const int Count = 5_000;

    /// <summary>
    /// A program that was killed with entries given up beyond its note sent the next ones under the numbers of those, and lost them.
    /// </summary>
    [Fact]
    public async Task Entries_ThatArriveFasterThanNotesAreWritten_AreGivenUpOnlyBehindTheirNote()
    {
        using TempDirectory folder = new();
        using CancellationTokenSource stop = new(Wait.Timeout);
        await using EntryStore store = await EntryStore.OpenAsync(new DurableProducerOptions { Directory = folder.Path }, stop.Token);
        await using InstantTarget target = new();
        TargetPartition place = new(new TopicName("numbers"), 0);
        Channel<(long Number, long? Noted)> arrived = Channel.CreateUnbounded<(long, long?)>();
        ForwarderContext context = new(TimeProvider.System, GiveUp, static (_, _) => { }, static (_, _, _) => { }, stop.Token, stop.Token);
        Lane lane = new(place, store, target, context);
        await Task.WhenAll(
            Enumerable.Range(0, Count).Select(_ => store.AppendAsync(place.Topic, new EntryData("herring"), 0, stop.Token).AsTask()));
        await foreach (StoredEntry entry in store.ReadAsync(stop.Token).Take(Count))
        {
            lane.Add(entry);
        }

        Task running = lane.RunAsync();
        List<(long Number, long? Noted)> all = await arrived.Reader.ReadAllAsync(stop.Token).Take(Count).ToListAsync(stop.Token);
        await stop.CancelAsync();
        await running;

        all.Count(static entry => !(entry.Number < entry.Noted)).ShouldBe(0);

        void GiveUp(IEnumerable<StoredEntry> entries)
        {
            foreach (StoredEntry entry in entries)
            {
                _ = arrived.Writer.TryWrite((entry.Number, store.StateOf(place)?.Next));
            }
        }
    }

    private sealed class InstantTarget : IDurableTarget
    {
        public Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken) => Task.FromResult(new Route(1, default));

        public Task<LaneState> BeginAsync(
            TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken) =>
            Task.FromResult(new LaneState(first, 0));

        public Task<LaneState> SendAsync(
            TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken) =>
            Task.FromResult(state with { Next = entries[^1].Number + 1 });

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
