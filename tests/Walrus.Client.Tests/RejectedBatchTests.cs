using System.Text;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>A record fails only for its own fault, whatever else happens to its batch.</summary>
public sealed class RejectedBatchTests
{
    private const string NoKey = "ERR invalid batch: a record has no key, but a compacted topic requires one";
    private const string Lost = "ERR outcome unknown: the response was lost";

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Records_AmongInvalidOnesAndLostResponses_AreStoredOnceAndInOrder(int seed)
    {
        Random random = new(seed);
        string[] values = [.. Enumerable.Range(0, 200).Select(number => random.Next(10) == 0 ? $"!{number}" : $"{number}")];
        int batchBytes = random.Next(1, 100);
        ProducerBroker broker = new()
        {
            Instead = words => random.Next(8) == 0 ? "ERR unavailable: no leader" : RejectInvalid(words),
            Answering = response => random.Next(8) == 0 ? Lost : response,
        };
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        await using WalrusProducer producer = new(Options(server, batchBytes));

        Task<ProducedEntry>[] puts = await PutAllAsync(producer, values);

        string[] stored = broker.Entries();
        stored.ShouldBe(values.Where(IsValid));
        puts.Select(put => put.IsCompletedSuccessfully ? stored[put.Result.Offset] : null)
            .ShouldBe(values.Select(static value => IsValid(value) ? value : null));
    }

    [Fact]
    public async Task Records_StoredWithoutAResponseBeforeOneBecameInvalid_AreNotDuplicated()
    {
        ProducerBroker broker = new();
        broker.Answering = response =>
        {
            // The producer may send the records in several batches.
            if (!broker.Entries().Contains("!2"))
            {
                return response;
            }

            broker.Instead = RejectInvalid;
            broker.Answering = static later => later;
            return Lost;
        };
        using ManualResetEventSlim arePut = new();
        await using FakeServer server = new FakeServer().Serve(request => arePut.Wait(Wait.Timeout) ? broker.Answer(request) : Lost);
        await using WalrusProducer producer = new(Options(server));
        string[] values = ["0", "1", "!2", "3", "4"];
        Task<ProducedEntry>[] puts = [.. values.Select(value => producer.PutAsync("logs", Encoding.ASCII.GetBytes(value)))];

        arePut.Set();
        await producer.FlushAsync().Soon();

        broker.Entries().ShouldBe(values);
        await Should.ThrowAsync<OutcomeUnknownException>(() => puts[2]);
        (await Task.WhenAll(puts[0], puts[1], puts[3], puts[4])).Select(static stored => stored.Offset).ShouldBe([0, 1, 3, 4]);
    }

    [Theory]
    [InlineData("ERR invalid batch: the batch has 2000 bytes, but the limit is 100; send smaller batches")]
    [InlineData("ERR invalid frame length")]
    [InlineData("ERR The batch's size in bytes is 2000, the limit is 100. Split it into smaller appends.")]
    public async Task Batches_AfterOneWasTooLarge_FitTheLimit(string error)
    {
        ManualTime time = new();
        int rejections = 0;
        ProducerBroker broker = new() { Instead = RejectLarge };
        await using FakeServer server = new();
        WalrusProducerOptions options = Options(server);
        options.TimeProvider = time;
        await using WalrusProducer producer = new(options);
        string[] values = [.. Enumerable.Range(0, 100).Select(static number => $"{number,10}")];
        Task<Task<ProducedEntry>[]> first = PutAllAsync(producer, values);
        server.Serve(broker.Answer);
        await first;
        int learning = rejections;

        await PutAllAsync(producer, values);

        broker.Entries().ShouldBe([.. values, .. values]);
        learning.ShouldBePositive();
        rejections.ShouldBe(learning);

        string? RejectLarge(string[] words)
        {
            if (words[7].Length <= 100)
            {
                return null;
            }

            rejections++;
            return error;
        }
    }

    [Fact]
    public void BatchSizeLimit_AMinuteAfterItsReduction_IsTheConfiguredOne()
    {
        ManualTime time = new();
        Producing.BatchSizeLimit limit = new(configuredBytes: 1_000, time);

        limit.Reduce(rejectedBytes: 600);

        limit.Bytes.ShouldBe(300);
        time.Advance(TimeSpan.FromMinutes(1));
        limit.Bytes.ShouldBe(1_000);
    }

    [Fact]
    public async Task StopAtFailure_WithAnInvalidRecordInABatch_StoresExactlyTheEarlierOnes()
    {
        ProducerBroker broker = new() { Instead = RejectInvalid };
        await using FakeServer server = new FakeServer().Serve(broker.Answer);
        WalrusProducerOptions options = Options(server);
        options.StopAtFailure = true;
        await using WalrusProducer producer = new(options);

        Task<ProducedEntry>[] puts = await PutAllAsync(producer, ["0", "1", "2", "!3", "4", "5"]);

        broker.Entries().ShouldBe(["0", "1", "2"]);
        puts.Select(static put => put.IsCompletedSuccessfully).ShouldBe([true, true, true, false, false, false]);
    }

    private static bool IsValid(string value) => !value.Contains('!', StringComparison.Ordinal);

    private static string? RejectInvalid(string[] words) => IsValid(words[7]) ? null : NoKey;

    private static async Task<Task<ProducedEntry>[]> PutAllAsync(WalrusProducer producer, string[] values)
    {
        Task<ProducedEntry>[] puts = [.. values.Select(value => producer.PutAsync("logs", Encoding.ASCII.GetBytes(value)))];
        await producer.FlushAsync().Soon();
        return puts;
    }

    private static WalrusProducerOptions Options(FakeServer server, int batchBytes = 1_000) => new()
    {
        Servers = [new ServerAddress("127.0.0.1", server.Port)],
        BatchBytes = batchBytes,
        ConnectTimeout = TimeSpan.FromHours(1),
        SilenceTimeout = Timeout.InfiniteTimeSpan,
        RequestTimeout = TimeSpan.FromHours(1),
        RetryDelayMin = TimeSpan.FromMilliseconds(1),
        RetryDelayMax = TimeSpan.FromMilliseconds(1),
    };
}
