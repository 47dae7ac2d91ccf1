using System.Collections.Concurrent;
using System.Diagnostics;
using Walrus.Testing.Framework;
using Walrus.Testing.Processes;
using Xunit.v3;

[assembly: AssemblyFixture<RunWatch>]

namespace Walrus.Testing.Framework;

/// <summary>Reports a project's progress twice a minute, and ends its process if a test hangs. Thread-safe.</summary>
public sealed class RunWatch : INotifyTestLifecycle, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HangTimeout = TimeSpan.FromMinutes(Sizes.Of("WALRUS_HANG_MINUTES", 20, full: 60));

    private readonly ConcurrentDictionary<IXunitTest, long> _running = new();
    private readonly ITestContext _context = TestContext.Current;
    private readonly Timer _timer;
    private int _finished;

    public RunWatch()
    {
        Signals.EnableInChildren();
        _timer = new Timer(_ => Check(), state: null, Interval, Interval);
    }

    public void OnTestStarting(IXunitTest test) => _running[test] = Stopwatch.GetTimestamp();

    public void OnTestFinished(IXunitTest test)
    {
        _running.TryRemove(test, out _);
        Interlocked.Increment(ref _finished);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        _context.SendDiagnosticMessage($"{Volatile.Read(ref _finished)} tests finished");
        foreach ((IXunitTest test, long started) in _running)
        {
            if (Stopwatch.GetElapsedTime(started) > HangTimeout && !Debugger.IsAttached)
            {
                System.Console.Error.WriteLine($"    {test.TestDisplayName} [FAIL]\n      The test did not end within {HangTimeout}.");
                Environment.Exit(1);
            }
        }
    }
}
