using System.Globalization;
using System.Text;
using Walrus.Client.Producing;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>Entries that are stored once and in order, whatever becomes of answers.</summary>
public sealed class ProducerTests
{
    [Fact]
    public async Task Puts_NotAwaited_AreStoredInOrderInBatches()
    {
        ProducerBroker broker = new();
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        Task<ProducedEntry>[] puts = [.. Enumerable.Range(0, 500).Select(number => producer.PutAsync("logs", Text(number)))];
        await producer.FlushAsync().Soon();
        (await Task.WhenAll(puts).Soon()).ShouldBe(Enumerable.Range(0, 500).Select(number => new ProducedEntry(0, number)));
        broker.Entries().ShouldBe(Enumerable.Range(0, 500).Select(number => number.ToString(CultureInfo.InvariantCulture)));
        broker.Producers.ShouldBe(1);
    }

    [Theory]
    [InlineData("ERR outcome unknown: the answer was lost")]
    [InlineData("ERR unavailable: nobody leads")]
    [InlineData("ERR the store failed")]
    public async Task Puts_WhoseAnswersAreErrorsNowAndThen_AreStoredOnceAndInOrder(string error)
    {
        int answers = 0;
        ProducerBroker broker = new();
        if (error.Contains("unavailable", StringComparison.Ordinal))
        {
            broker.Instead = _ => IsTurn(++answers) ? error : null;
        }
        else
        {
            broker.Answering = answer => IsTurn(++answers) ? error : answer;
        }

        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server, batchBytes: 10));
        ProducedEntry[] places =
            await Task.WhenAll(Enumerable.Range(0, 100).Select(number => producer.PutAsync("logs", Text(number)))).Soon();
        places.Select(place => place.Offset).ShouldBe(Enumerable.Range(0, 100).Select(number => (long)number));
        broker.Entries().Length.ShouldBe(100);
        answers.ShouldBeGreaterThan(3);

        // A third of all, in no rhythm: a client that sends as many at a time as the rhythm has beats would meet it with the same batch for
        // ever.
        static bool IsTurn(int answer) => ((uint)answer * 2_654_435_761u >> 16) % 3 == 0;
    }

    [Fact]
    public async Task Puts_ToAServerThatTakesNoMoreConnections_GoOnAtTheNext()
    {
        ProducerBroker broker = new();
        await using FakeServer full = new FakeServer().Serve(request =>
            request.StartsWith("PRODUCE ", StringComparison.Ordinal) ? "ERR too many connections" : broker.Answer(request));
        await using FakeServer other = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(full, other));
        (await producer.PutAsync("logs", Text(1)).Soon()).Offset.ShouldBe(0);
        broker.Entries().ShouldBe(["1"]);
    }

    /// <summary>
    /// It dies once it has stored what it does not answer: a question that only waits for a connection would do so for its whole time.
    /// </summary>
    [Fact]
    public async Task Puts_ToAServerThatDies_GoOnAtTheNext()
    {
        ProducerBroker broker = new();
        int taken = 0;
        TaskCompletionSource isStored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        FakeServer first = new FakeServer().Serve(request => request.StartsWith("PRODUCE ", StringComparison.Ordinal) && ++taken > 2
            ? StoredAndSilent(request)
            : broker.Answer(request));
        await using FakeServer second = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(first, second, batchBytes: 5));
        Task<ProducedEntry[]> puts = Task.WhenAll(Enumerable.Range(0, 50).Select(number => producer.PutAsync("logs", Text(number))));
        await isStored.Task.Soon();
        await first.DisposeAsync();
        (await puts.Soon()).Select(place => place.Offset).ShouldBe(Enumerable.Range(0, 50).Select(number => (long)number));
        broker.Entries().ShouldBe(Enumerable.Range(0, 50).Select(number => number.ToString(CultureInfo.InvariantCulture)));

        string StoredAndSilent(string request)
        {
            _ = broker.Answer(request);
            isStored.TrySetResult();
            throw new IOException("the server dies before it answers");
        }
    }

    [Fact]
    public async Task Put_WithoutAnAnswerUntilTheDeadline_IsUnknownAndThoseAfterGoOnUnderAnotherId()
    {
        LeapingClock time = new();
        ProducerBroker broker = new();
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        WalrusProducerOptions options = Options(server);
        options.TimeProvider = time;
        bool isSilent = true;
        broker.Answering = answer =>
        {
            time.Leap(isSilent ? options.DeliveryTimeout : TimeSpan.Zero);
            return isSilent ? "ERR outcome unknown: lost" : answer;
        };
        await using WalrusProducer producer = new(options);
        RequestTimeoutException lost = await Should.ThrowAsync<RequestTimeoutException>(() => producer.PutAsync("logs", Text(1)).Soon());
        lost.IsOutcomeUnknown.ShouldBeTrue();
        isSilent = false;
        (await producer.PutAsync("logs", Text(2)).Soon()).ShouldBe(new ProducedEntry(0, 1));
        broker.Entries().ShouldBe(["1", "2"]);
        broker.Producers.ShouldBe(2);
    }

    [Fact]
    public async Task Puts_WhoseTimeIsOverTogether_FailTogether()
    {
        ManualTime time = new();
        using ManualResetEventSlim arePut = new();
        ProducerBroker broker = new();
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        WalrusProducerOptions options = Options(server, batchBytes: 1);
        options.TimeProvider = time;
        await using WalrusProducer producer = new(options);
        await producer.PutAsync("logs", Text(0)).Soon(); // From here on entries are in their partition's line when their put returns.
        broker.Instead = _ =>
        {
            arePut.Wait(TimeSpan.FromSeconds(60)).ShouldBeTrue(); // One that came later would have its time still before it.
            time.Advance(options.DeliveryTimeout);
            return "ERR unavailable: nobody leads";
        };
        Task<ProducedEntry>[] puts = [.. Enumerable.Range(0, 20).Select(number => producer.PutAsync("logs", Text(number)))];
        arePut.Set();
        foreach (Task<ProducedEntry> put in puts)
        {
            // Without another attempt, for which the clock would have to go on.
            (await Should.ThrowAsync<RequestTimeoutException>(() => put.Soon())).IsOutcomeUnknown.ShouldBeFalse();
        }
    }

    [Theory]
    [InlineData("ERR out of order: expected 0")] // Brokers of 0.1.
    [InlineData("ERR outcome unknown: the partition does not know this producer")]
    public async Task Put_OfAProducerThatWasForgotten_IsStoredUnderAnotherId(string answer)
    {
        ProducerBroker broker = new();
        bool hasForgotten = false;
        broker.Instead = words => hasForgotten && words[3] == "1" ? answer : null;
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        (await producer.PutAsync("logs", Text(1)).Soon()).Offset.ShouldBe(0);
        hasForgotten = true;
        (await producer.PutAsync("logs", Text(2)).Soon()).Offset.ShouldBe(1);
        broker.Producers.ShouldBe(2);
    }

    [Fact]
    public async Task Puts_OfAProducerThatWasForgotten_AreAllStoredUnderAnotherId()
    {
        ProducerBroker broker = new();
        await using FakeServer server = new();
        await using WalrusProducer producer = new(Options(server, batchBytes: 1));
        Task<ProducedEntry> known = producer.PutAsync("logs", Text(0));
        FakePeer peer = await server.AcceptAsync();
        await peer.ServeAsync(broker.Answer, count: 3);
        (await known.Soon()).Offset.ShouldBe(0);
        Task<ProducedEntry[]> puts = Task.WhenAll(Enumerable.Range(1, 3).Select(number => producer.PutAsync("logs", Text(number))));
        (await peer.ReadAsync(3)).ShouldAllBe(request => request.StartsWith("PRODUCE logs 0 1 ", StringComparison.Ordinal));

        // The first refusal is enough for the client to begin anew: it does not wait for the others.
        await peer.AnswerAsync("ERR out of order: expected 0");
        (await peer.ReadAsync()).ShouldBe("PRODUCER");
        await peer.AnswerAsync("ERR out of order: expected 0", "ERR out of order: expected 0", broker.Answer("PRODUCER"));
        _ = peer.ServeAsync(broker.Answer);
        (await puts.Soon()).Select(place => place.Offset).ShouldBe([1, 2, 3]);
        broker.Entries().ShouldBe(["0", "1", "2", "3"]);
    }

    [Fact]
    public async Task Retry_AfterSomethingWentWell_WaitsNoLongerThanTheFirst()
    {
        ProducerBroker broker = new();
        ManualTime time = new();
        await using FakeServer server = new();
        WalrusProducerOptions options = Options(server, batchBytes: 1);
        options.Servers = [options.Servers[0]];
        options.TimeProvider = time;
        await using WalrusProducer producer = new(options);
        List<Task<ProducedEntry>> puts = [producer.PutAsync("logs", Text(0)), producer.PutAsync("logs", Text(1))];
        FakePeer peer = await server.AcceptAsync();
        await peer.ServeAsync(broker.Answer, count: 2);
        for (int round = 0; round < 4; round++)
        {
            // There is always a batch that is not stored yet, as with a producer that is never idle.
            string[] requests = await peer.ReadAsync(2);
            await peer.AnswerAsync(broker.Answer(requests[0]), "ERR unavailable: nobody leads");
            await time.WaitForArmedAsync(2).Soon(); // The client's timeout, and the pause.
            puts.Add(producer.PutAsync("logs", Text(puts.Count)));
            time.Advance(options.RetryDelayMin);
        }

        _ = peer.ServeAsync(broker.Answer);
        (await Task.WhenAll(puts).Soon()).Select(place => place.Offset).ShouldBe([0, 1, 2, 3, 4, 5]);
    }

    [Fact]
    public async Task Flush_WhileOthersGoOnPutting_EndsWithWhatWasPutBefore()
    {
        using SemaphoreSlim go = new(0);
        ProducerBroker broker = new() { Instead = _ => Held(go) };
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server, batchBytes: 1));
        Task<ProducedEntry> before = producer.PutAsync("logs", Text(1));
        Task flush = producer.FlushAsync();
        Task<ProducedEntry> after = producer.PutAsync("logs", Text(2));
        flush.IsCompleted.ShouldBeFalse();
        go.Release();
        await flush.Soon();
        (await before.Soon()).Offset.ShouldBe(0);
        after.IsCompleted.ShouldBeFalse();
        go.Release();
        await producer.FlushAsync().Soon();
        (await after.Soon()).Offset.ShouldBe(1);

        static string? Held(SemaphoreSlim go)
        {
            go.Wait(TimeSpan.FromSeconds(90)).ShouldBeTrue();
            return null;
        }
    }

    /// <summary>Large frames are sent from their own memory, and small ones through the connection's buffer.</summary>
    [Fact]
    public async Task Puts_LargeAndSmallInTurnWithAnUnknownOutcomeAmongThem_AreStoredWholeOnceAndInOrder()
    {
        int requests = 0;
        ProducerBroker broker =
            new() { Instead = _ => Interlocked.Increment(ref requests) == 7 ? "ERR outcome unknown: the leader went away" : null };
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server, batchBytes: 1));
        string[] values = [.. Enumerable.Range(0, 24).Select(number => new string((char)('a' + number), number % 3 == 0 ? 10 : 100_000))];

        ProducedEntry[] places =
            await Task.WhenAll(values.Select(value => producer.PutAsync("logs", Encoding.ASCII.GetBytes(value)))).Soon();

        places.Select(place => place.Offset).ShouldBe(Enumerable.Range(0, values.Length).Select(number => (long)number));
        broker.Entries().ShouldBe(values);
    }

    [Fact]
    public async Task Flush_WhenItEnds_FindsTheTaskOfEveryPutComplete()
    {
        await using FakeServer server = new FakeServer().Serve(new ProducerBroker().Answer);
        await using WalrusProducer producer = new(Options(server));
        for (int round = 0; round < 200; round++)
        {
            Task<ProducedEntry>[] puts = [.. Enumerable.Range(0, 10).Select(number => producer.PutAsync("logs", Text(number)))];
            await producer.FlushAsync().Soon();
            puts.ShouldAllBe(put => put.IsCompletedSuccessfully);
        }
    }

    [Fact]
    public async Task Put_ThatIsRefused_FailsAtOnceAndOthersGoOn()
    {
        ProducerBroker broker = new(partitions: 2);
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        await Should.ThrowAsync<ServerErrorException>(() => producer.PutAsync("logs", Text(1), PutTarget.Partition(2)).Soon());
        (await producer.PutAsync("logs", Text(2), PutTarget.Partition(1)).Soon()).ShouldBe(new ProducedEntry(1, 0));
        broker.Instead = _ => "ERR unknown topic logs";
        (await Should.ThrowAsync<ServerErrorException>(() => producer.PutAsync("logs", Text(3)).Soon())).Code
            .ShouldBe(ServerErrorCode.UnknownTopic);
    }

    [Fact]
    public async Task Puts_BehindAFailureAtWhichItIsToStop_FailAsWell()
    {
        ProducerBroker broker = new();
        broker.Instead = words => words[7].Contains('5', StringComparison.Ordinal) ? "ERR invalid frame length" : null;
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        WalrusProducerOptions options = Options(server, batchBytes: 1);
        options.StopAtFailure = true;
        await using WalrusProducer producer = new(options);
        Task<ProducedEntry>[] puts = [.. Enumerable.Range(0, 20).Select(number => producer.PutAsync("logs", Text(number)))];
        for (int number = 0; number < puts.Length; number++)
        {
            Task<ProducedEntry> put = puts[number];
            await (number < 5 ? (Task)put.Soon() : Should.ThrowAsync<ServerErrorException>(() => put.Soon()));
        }

        (await Should.ThrowAsync<ServerErrorException>(() => producer.PutAsync("logs", Text(20)).Soon())).Code
            .ShouldBe(ServerErrorCode.InvalidFrameLength);
        broker.Entries().ShouldBe(["0", "1", "2", "3", "4"]);
    }

    [Fact]
    public async Task Targets_OfEntries_ChooseThePartition()
    {
        ProducerBroker broker = new(partitions: 3);
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        ProducedEntry[] inTurn =
            await Task.WhenAll(Enumerable.Range(0, 6).Select(number => producer.PutAsync("logs", Text(number)))).Soon();
        inTurn.Select(place => place.Partition).ShouldBe([0, 1, 2, 0, 1, 2]);
        int[] keyed =
        [
            .. (await Task.WhenAll(
                Enumerable.Range(0, 5).Select(number => producer.PutAsync("logs", Text(number), PutTarget.ByKey("a"u8)))).Soon())
                    .Select(place => place.Partition),
        ];
        keyed.Distinct().ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(1, 3)]
    public async Task Puts_ToATopicThatWasDeletedAndMadeAnew_FindItsPartitions(int before, int after)
    {
        ProducerBroker broker = new(before);
        await using FakeServer server = new FakeServer().Serve(request => broker.Answer(request));
        await using WalrusProducer producer = new(Options(server));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => producer.PutAsync("logs", Text(number)))).Soon();
        ProducerBroker another = new(after);
        another.Instead = words => int.Parse(words[2], CultureInfo.InvariantCulture) < after ? null : "ERR unknown partition";
        broker = another;

        // The first one finds out, and is refused when its partition is gone.
        Task<ProducedEntry> first = producer.PutAsync("logs", Text(3), PutTarget.Partition(before - 1));
        await (before < after ? (Task)first.Soon() : Should.ThrowAsync<ServerErrorException>(() => first.Soon()));
        ProducedEntry[] places =
            await Task.WhenAll(Enumerable.Range(0, 6).Select(number => producer.PutAsync("logs", Text(number)))).Soon();
        places.Select(place => place.Partition).Distinct().Count().ShouldBe(after);
    }

    [Fact]
    public async Task Put_OfWhatCannotBeSent_IsRefusedBeforeItIsTaken()
    {
        ProducerBroker broker = new();
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        await Should.ThrowAsync<ArgumentException>(() => producer.PutAsync("logs", new byte[FrameLimits.BytesMax]));
        await Should.ThrowAsync<ArgumentException>(() => producer.PutAsync("no name", Text(1)));
        broker.Entries().ShouldBeEmpty();
    }

    [Fact]
    public async Task Puts_BeyondWhatIsKept_AreRefusedAndTheOthersStored()
    {
        using SemaphoreSlim go = new(0);
        ProducerBroker broker = new() { Instead = _ => Held(go) };
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server));
        List<Task<ProducedEntry>> taken = [];
        byte[] large = Encoding.ASCII.GetBytes(new string('x', 1_000_000));
        ProducerFullException full = await Should.ThrowAsync<ProducerFullException>(async () =>
        {
            while (taken.Count < 100)
            {
                taken.Add(producer.PutAsync("logs", large));
            }

            await Task.CompletedTask;
        });
        full.IsTransient.ShouldBeTrue();
        taken.Count.ShouldBe(InFlightPuts.ProducerBytesWaitingMax / (1_000_000 + FrameLimits.ReplyBytesMin));
        go.Release(1_000);
        (await Task.WhenAll(taken).Soon()).Length.ShouldBe(taken.Count);

        static string? Held(SemaphoreSlim go)
        {
            go.Wait(TimeSpan.FromSeconds(30)).ShouldBeTrue();
            return null;
        }
    }

    [Fact]
    public async Task Dispose_WithPutsUnderWay_EndsThem()
    {
        await using FakeServer server =
            new FakeServer().Serve(new ProducerBroker { Instead = _ => "ERR unavailable: nobody leads" }.Answer);
        WalrusProducer producer = new(Options(server));
        Task<ProducedEntry> put = producer.PutAsync("logs", Text(1));
        await producer.DisposeAsync().Soon();
        await Should.ThrowAsync<ObjectDisposedException>(() => put.Soon());
        await Should.ThrowAsync<ObjectDisposedException>(() => producer.PutAsync("logs", Text(1)));
    }

    [Fact]
    public void Options_OutOfTheirRange_AreRefused()
    {
        Should.Throw<ArgumentException>(() => new WalrusProducer(new WalrusProducerOptions { Servers = [] }));
        Should.Throw<ArgumentException>(() =>
            new WalrusProducer(
                new WalrusProducerOptions { Servers = [.. Enumerable.Repeat(default(ServerAddress), ServerAddress.ServersMax + 1)] }));
        Should.Throw<ArgumentException>(() =>
            new WalrusProducer(new WalrusProducerOptions { DeliveryTimeout = WalrusProducerOptions.DeliveryMax + TimeSpan.FromTicks(1) }));
        Should.Throw<ArgumentException>(() => new WalrusProducer(new WalrusProducerOptions { BatchBytes = 0 }));
    }

    private static ReadOnlyMemory<byte> Text(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private static WalrusProducerOptions Options(FakeServer server, FakeServer? other = null, int batchBytes = 1_000) => new()
    {
        Servers = [.. new[] { server, other ?? server }.Select(one => new ServerAddress("127.0.0.1", one.Port))],
        BatchBytes = batchBytes,
        DeliveryTimeout = TimeSpan.FromSeconds(60),
        ConnectTimeout = TimeSpan.FromHours(1),
        SilenceTimeout = Timeout.InfiniteTimeSpan,
        // Every request is answered, or its connection ends; a machine that stands still must not look like neither.
        RequestTimeout = TimeSpan.FromHours(1),
        RetryDelayMin = TimeSpan.FromMilliseconds(1),
        RetryDelayMax = TimeSpan.FromMilliseconds(20),
    };

    /// <summary>The machine's clock, on which time may also pass at once; timers do not notice.</summary>
    private sealed class LeapingClock : TimeProvider
    {
        private long _leapt;

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _leapt);

        public void Leap(TimeSpan by) => Interlocked.Add(ref _leapt, (long)(by.TotalSeconds * TimestampFrequency));
    }
}
