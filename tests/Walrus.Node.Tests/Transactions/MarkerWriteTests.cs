using Microsoft.Extensions.Logging;
using Walrus.Cluster.Coordinators;
using Walrus.Kafka.Transactions;
using Walrus.Testing;

namespace Walrus.Node.Tests.Transactions;

public sealed class MarkerWriteTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Markers_AfterUnexpectedExceptions_AreWrittenAgain()
    {
        Exception[] failures = [new InvalidOperationException(), new OperationCanceledException()];
        (Queue<Exception> pending, ExceptionLog log) = (new(failures), new());
        MarkerWriter write = TransactionService.Retrying(
            (_, _) => pending.TryDequeue(out Exception? failure) ? throw failure : Task.CompletedTask, _time, log);

        Task written = write(new TransactionState("id", default, default), CancellationToken.None);
        for (int retry = 0; retry < failures.Length; retry++)
        {
            await _time.WaitForArmedAsync(1).WaitAsync(Wait.Timeout);
            _time.TryAdvanceToNext().ShouldBeTrue();
        }

        await written.WaitAsync(Wait.Timeout);
        log.Exceptions.ShouldBe(failures);
    }

    [Fact]
    public async Task CommitHold_ThatIsNotReleased_ExpiresAndReportsIt()
    {
        CommitHold hold = new(Guid.Empty, TimeSpan.FromDays(1), _time);
        hold.IsActive.ShouldBeTrue();

        _time.Advance(TimeSpan.FromSeconds(20));

        await hold.Ended.WaitAsync(Wait.Timeout);
        hold.Release().ShouldBeFalse();
    }

    private sealed class ExceptionLog : ILogger
    {
        public List<Exception?> Exceptions { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Exceptions.Add(exception);
    }
}
