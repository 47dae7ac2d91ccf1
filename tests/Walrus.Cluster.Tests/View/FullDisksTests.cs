using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Peers;
using Walrus.Storage;
using Walrus.Testing;
using Walrus.Testing.Disks;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.View;

/// <summary>How nodes hear of each other's full disks.</summary>
public sealed class FullDisksTests
{
    private static readonly TopicName Topic = new("orders");

    private readonly ManualTime _time = new();
    private readonly MemoryNetwork _memory = new();

    [Fact]
    public async Task Others_HearThatADiskIsFull_AndThatThereIsRoomAgain()
    {
        await using Node full = Start(1, new SimFileSystem(capacityBytes: 20 * LogOptions.JournalFileBytesMin));
        await using Node other = Start(2, new SimFileSystem());
        _ = full.Network.SetPeer(new NodeId(2), Address(2));
        int changes = 0;
        full.Disks.Changed += (_, _) => Interlocked.Increment(ref changes);
        await FillAsync(full.Engine);

        full.Disks.IsFull(Life(1)).ShouldBeTrue();
        await UntilAsync(() => other.Disks.IsFull(Life(1)));
        other.Disks.IsFull(Life(1, incarnation: 2)).ShouldBeFalse("that was said in an earlier life");
        other.Disks.IsFull(Life(2)).ShouldBeFalse();

        (await full.Engine.DeleteTopicAsync(Topic)).ShouldBeTrue();
        await UntilAsync(() => !full.Disks.IsFull(Life(1)));
        long since = _time.GetTimestamp();
        await UntilAsync(() => !other.Disks.IsFull(Life(1)), step: TimeSpan.FromSeconds(1));
        _time.GetElapsedTime(since).ShouldBeGreaterThan(FullDisks.DiskRest - TimeSpan.FromSeconds(2), "it may be full again soon");
        await UntilAsync(() => Volatile.Read(ref changes) >= 2); // Raised while others are told already.
        changes.ShouldBe(2);
    }

    [Fact]
    public async Task ANodeThatComesLater_HearsOfAFullDisk()
    {
        await using Node full = Start(1, new SimFileSystem(capacityBytes: 20 * LogOptions.JournalFileBytesMin));
        await FillAsync(full.Engine);
        _ = full.Network.SetPeer(new NodeId(2), Address(2));
        await using Node other = Start(2, new SimFileSystem());
        await UntilAsync(() => other.Disks.IsFull(Life(1)));
    }

    [Fact]
    public async Task ANotice_ThatWasLost_IsRepeated()
    {
        await using Node full = Start(1, new SimFileSystem(capacityBytes: 20 * LogOptions.JournalFileBytesMin));
        await using Node other = Start(2, new SimFileSystem());
        _ = full.Network.SetPeer(new NodeId(2), Address(2));
        await FillAsync(full.Engine);
        await UntilAsync(() => other.Disks.IsFull(Life(1)));

        await other.Disks.HandleAsync(Notice(1, 0), CancellationToken.None); // As if it had not heard.
        await UntilAsync(() => other.Disks.IsFull(Life(1)), step: FullDisks.DiskNoticeInterval / 10);
    }

    [Fact]
    public async Task ANotice_OfAFormerLifeOrCut_ChangesNothing()
    {
        await using Node node = Start(2, new SimFileSystem());
        await node.Disks.HandleAsync(Notice(1, 1), CancellationToken.None);
        await node.Disks.HandleAsync(Notice(1, 0, 0), CancellationToken.None);
        node.Disks.IsFull(Life(1)).ShouldBeTrue("that was no notice");
        await node.Disks.HandleAsync(Notice(0, 0), CancellationToken.None);
        node.Disks.IsFull(Life(1)).ShouldBeTrue("a former life said it");
        await node.Disks.HandleAsync(Notice(1, 0), CancellationToken.None);
        node.Disks.IsFull(Life(1)).ShouldBeFalse();
    }

    /// <summary>What this node leads may have to leave the other one while its segments can still be rolled over.</summary>
    [Fact]
    public async Task ANotice_ThatChangesWhatIsKnown_IsToldAtOnceAndOnce()
    {
        await using Node node = Start(2, new SimFileSystem());
        int changes = 0;
        node.Disks.Changed += (_, _) => changes++;
        await node.Disks.HandleAsync(Notice(1, 0), CancellationToken.None);
        changes.ShouldBe(0, "it had room before");
        await node.Disks.HandleAsync(Notice(1, 1), CancellationToken.None);
        await node.Disks.HandleAsync(Notice(1, 1), CancellationToken.None);
        changes.ShouldBe(1);
        await node.Disks.HandleAsync(Notice(2, 1), CancellationToken.None);
        changes.ShouldBe(2, "it has started again, and is full still");
        await node.Disks.HandleAsync(Notice(2, 0), CancellationToken.None);
        await node.Disks.HandleAsync(Notice(2, 0), CancellationToken.None);
        changes.ShouldBe(3);
    }

    private static PeerMessage Notice(int incarnation, params byte[] payload) =>
        new(
            new PeerIdentity(Home, new NodeId(1), new Incarnation(incarnation), Address(1)),
            ClusterChannels.Notices.Number,
            FullDisks.Kind,
            payload);

    private static PeerAddress Address(int node) => new("10.0.0." + node, 7000);

    private static async Task FillAsync(LogEngine engine)
    {
        PartitionLog log = (await engine.CreateTopicAsync(Topic)).Partitions[0];
        byte[] value = new byte[3_000];
        try
        {
            for (int count = 0; count < 5_000; count++)
            {
                _ = await log.AppendAsync(value);
            }
        }
        catch (DiskFullException)
        {
            return;
        }

        throw new InvalidOperationException("The disk is not full.");
    }

    private async Task UntilAsync(Func<bool> isSo, TimeSpan? step = null)
    {
        long began = TimeProvider.System.GetTimestamp();
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(1));
        while (!isSo())
        {
            TimeProvider.System.GetElapsedTime(began).ShouldBeLessThan(TimeSpan.FromSeconds(60));
            _time.Advance(step ?? TimeSpan.FromMilliseconds(20));
            _ = await poll.WaitForNextTickAsync();
        }
    }

    private Node Start(int number, SimFileSystem disk)
    {
        LogOptions options = new()
        {
            Directory = "/data",
            Fsync = FsyncSchedule.SyncEach,
            JournalFileBytes = LogOptions.JournalFileBytesMin,
            JournalFilesMax = 3,
            Time = _time,
        };
        LogEngine engine = new EngineOpener(options, disk, EngineOpener.CreateStoreIdentity).Open();
        FullDisks disks = new(engine, new NodeId(number), _time);
        PeerServices services = new();
        disks.RegisterWith(services);
        PeerOptions links = new()
        {
            Identity = new PeerIdentity(Home, new NodeId(number), new Incarnation(1), Address(number)),
            IdleTimeout = PeerOptions.WaitMax,
        };
        PeerNetwork network = new(links, services, _memory, new System.Random(number), _time, NullLoggerFactory.Instance);
        _memory.Listen(Address(number).ToEndPoint(), network.AcceptAsync);
        disks.Join(network);
        network.Start();
        return new Node(engine, network, disks, _time);
    }

    private sealed class Node : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ManualTime _time;
        private readonly Task _telling;

        public Node(LogEngine engine, PeerNetwork network, FullDisks disks, ManualTime time)
        {
            (Engine, Network, Disks, _time) = (engine, network, disks, time);
            _telling = disks.RunAsync(_stop.Token);
        }

        public LogEngine Engine { get; }

        public PeerNetwork Network { get; }

        public FullDisks Disks { get; }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await Should.ThrowAsync<OperationCanceledException>(_telling);
            _stop.Dispose();
            Task disposing = Network.DisposeAsync().AsTask();
            // What a failed test leaves in flight ends when time passes.
            await Wait.UntilAsync(() => disposing.IsCompleted, _time, PeerOptions.DrainMax / 10);
            await disposing;
            await Engine.DisposeAsync();
        }
    }
}
