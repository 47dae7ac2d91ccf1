using System.Threading.Tasks.Sources;

namespace Walrus.Primitives.Tests;

public sealed class TaskMapTests
{
    private readonly TaskMap<int, string, string> _map =
        new(static (number, word) => number < 0 ? throw new ArgumentException("negative") : $"{word}{number}", keptMax: 1_000);

    [Fact]
    public async Task Apply_ToADoneTask_IsDone()
    {
        ValueTask<string> mapped = _map.Apply(new ValueTask<int>(1), "a");
        mapped.IsCompletedSuccessfully.ShouldBeTrue();
        (await mapped).ShouldBe("a1");
    }

    [Fact]
    public async Task Apply_ToTasksThatWait_GivesEachItsOwn()
    {
        for (int round = 0; round < 3; round++)
        {
            TaskCompletionSource<int>[] sources =
            [
                .. Enumerable.Range(0, 100).Select(_ => new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously)),
            ];
            Task<string>[] mapped = [.. sources.Select((source, i) => _map.Apply(new ValueTask<int>(source.Task), $"{i}:").AsTask())];
            mapped.ShouldAllBe(task => !task.IsCompleted);
            for (int i = sources.Length - 1; i >= 0; i--)
            {
                sources[i].SetResult(i);
            }

            (await Task.WhenAll(mapped)).ShouldBe(Enumerable.Range(0, 100).Select(i => $"{i}:{i}"));
        }
    }

    [Fact]
    public async Task Apply_ToATaskThatFails_FailsLikeIt()
    {
        TaskCompletionSource<int> source = new();
        ValueTask<string> mapped = _map.Apply(new ValueTask<int>(source.Task), "a");
        source.SetException(new IOException("gone"));
        (await Should.ThrowAsync<IOException>(async () => await mapped)).Message.ShouldBe("gone");

        source = new TaskCompletionSource<int>();
        mapped = _map.Apply(new ValueTask<int>(source.Task), "a");
        source.SetResult(-1);
        await Should.ThrowAsync<ArgumentException>(async () => await mapped);
    }

    /// <summary>What the runtime's own pooling of async methods does not give: it keeps one object a processor.</summary>
    [Fact]
    public async Task Apply_ToAThousandThatWaitAtOnce_AllocatesNothingOnceWarm()
    {
        TaskMap<int, string, int> lengths = new(static (number, word) => number + word.Length, keptMax: 1_000);
        Source[] sources = [.. Enumerable.Range(0, 1_000).Select(_ => new Source())];
        ValueTask<int>[] mapped = new ValueTask<int>[sources.Length];
        long allocated = 0;
        SynchronizationContext.SetSynchronizationContext(null); // xunit's would take each continuation elsewhere. It is this test's own.
        for (int round = 0; round < 4; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < sources.Length; i++)
            {
#pragma warning disable CA2012 // They wait together, and each is awaited once.
                mapped[i] = lengths.Apply(sources[i].Next(), "word");
#pragma warning restore CA2012
            }

            int sum = 0;
            for (int i = 0; i < sources.Length; i++)
            {
                sources[i].Complete(i);
                sum += await mapped[i]; // It is done, so this stays on the thread whose bytes are counted.
            }

            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            sum.ShouldBe((999 * 500) + 4_000);
        }

        allocated.ShouldBeLessThan(10_000, "a thousand objects would be a hundred thousand bytes and more");
    }

    private sealed class Source : IValueTaskSource<int>
    {
        private ManualResetValueTaskSourceCore<int> _core;

        public ValueTask<int> Next()
        {
            _core.Reset();
            return new ValueTask<int>(this, _core.Version);
        }

        public void Complete(int result) => _core.SetResult(result);

        public int GetResult(short token) => _core.GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _core.OnCompleted(continuation, state, token, flags);
    }
}
