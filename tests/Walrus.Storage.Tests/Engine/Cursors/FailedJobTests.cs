using Walrus.Testing;

namespace Walrus.Storage.Tests.Engine.Cursors;

/// <summary>With the default options, a job that was not finished is delivered again.</summary>
public sealed class FailedJobTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("next")]
    [InlineData("next sync")]
    [InlineData("batch")]
    [InlineData("batch sync")]
    public async Task Job_InFlightWhenTheEngineCloses_IsDeliveredAtTheNextStart(string read)
    {
        await RunAsync(jobs: 10, async cursor =>
        {
            for (int job = 0; job <= 2; job++)
            {
                (await ReadAsync(cursor, read)).ShouldBe(job);
            }
        });

        await RunAsync(jobs: 0, async cursor =>
        {
            for (int job = 2; job < 10; job++)
            {
                (await ReadAsync(cursor, read)).ShouldBe(job);
            }

            (await ReadAsync(cursor, read)).ShouldBeNull();
        });

        (await SavedPositionAsync()).ShouldBe(10);
    }

    [Fact]
    public async Task Loop_LeftByAnException_GetsTheJobAgainWithoutARestart() => await RunAsync(jobs: 10, async cursor =>
    {
        await Should.ThrowAsync<InvalidDataException>(async () =>
        {
            await foreach (Entry job in cursor.ConsumeAsync())
            {
                if (job.Offset.Value == 2)
                {
                    throw new InvalidDataException();
                }
            }
        });

        (await cursor.ConsumeAsync().FirstAsync()).Offset.Value.ShouldBe(2);
    });

    [Theory]
    [InlineData("commit")]
    [InlineData("cancel")]
    public async Task Loop_StoppedAfterItsJob_RepeatsNothing(string stop)
    {
        await RunAsync(jobs: 10, async cursor =>
        {
            using CancellationTokenSource cancel = new();
            await using IAsyncEnumerator<Entry> loop = cursor.ConsumeAsync(cancel.Token).GetAsyncEnumerator();
            await loop.MoveNextAsync();
            if (stop == "commit")
            {
                await cursor.CommitAsync();
                return;
            }

            await cancel.CancelAsync();
            await Should.ThrowAsync<OperationCanceledException>(async () => await loop.MoveNextAsync());
        });

        (await SavedPositionAsync()).ShouldBe(1);
    }

    [Fact]
    public async Task SlowLoop_BesideAFastOne_KeepsItsJobAndBlocksNothing()
    {
        IAsyncEnumerator<Entry> slow = null!;
        await RunAsync(jobs: 500, async cursor =>
        {
            await using IAsyncEnumerator<Entry> fast = cursor.ConsumeAsync().GetAsyncEnumerator();
            slow = cursor.ConsumeAsync().GetAsyncEnumerator();
            await fast.MoveNextAsync();
            await slow.MoveNextAsync();
            for (int job = 2; job < 500; job++)
            {
                await fast.MoveNextAsync();
                fast.Current.Offset.Value.ShouldBe(job);
            }
        });

        (await SavedPositionAsync()).ShouldBe(1);
        await slow.DisposeAsync();
    }

    [Fact]
    public async Task Commit_OfOneOfTwoLoops_KeepsTheOthersJob()
    {
        await RunAsync(jobs: 5, async cursor =>
        {
            await using IAsyncEnumerator<Entry> failing = cursor.ConsumeAsync().GetAsyncEnumerator();
            await using IAsyncEnumerator<Entry> committing = cursor.ConsumeAsync().GetAsyncEnumerator();
            await committing.MoveNextAsync();
            await failing.MoveNextAsync();
            await committing.MoveNextAsync();

            await cursor.CommitAsync();
        });

        (await SavedPositionAsync()).ShouldBe(1);
    }

    private static async Task<long?> ReadAsync(Cursor cursor, string read)
    {
        switch (read)
        {
            case "next":
                return (await cursor.ReadNextAsync())?.Offset.Value;
            case "next sync":
                return cursor.ReadNext()?.Offset.Value;
            case "batch":
                return Single(await cursor.ReadBatchAsync(bytesMax: 1));
            default:
                return Single(cursor.ReadBatch(bytesMax: 1));
        }

        static long? Single(ReadResult batch)
        {
            using (batch)
            {
                return batch.ToEntries().SingleOrDefault()?.Offset.Value;
            }
        }
    }

    private async Task<long> SavedPositionAsync()
    {
        long position = -1;
        await RunAsync(jobs: 0, cursor => Task.FromResult(position = cursor.Position.Value));
        return position;
    }

    private async Task RunAsync(int jobs, Func<Cursor, Task> work)
    {
        await using LogEngine engine =
            await LogEngine.OpenAsync(new LogOptions { Directory = _folder.Path, JournalFileBytes = 1024 * 1024 });
        PartitionLog log = (await engine.CreateTopicAsync(new TopicName("jobs"))).Partitions[0];
        await Task.WhenAll(Enumerable.Range(0, jobs).Select(_ => log.AppendAsync("job"u8).AsTask()));
        await work(log.GetCursor(new CursorName("worker"))).Soon();
    }
}
