using System.Diagnostics;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Walrus.Testing;

/// <summary>Reports how many of a project's tests have finished, at most twice a minute. xUnit calls it from one thread.</summary>
internal sealed class ProgressSink(IMessageSink results, IMessageSink diagnostics, int total) : LongLivedMarshalByRefObject, IMessageSink
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _silence = Stopwatch.StartNew();
    private int _finished;

    public bool OnMessage(IMessageSinkMessage message)
    {
        if (message is ITestCaseFinished && ++_finished < total && _silence.Elapsed >= Interval)
        {
            _silence.Restart();
            _ = diagnostics.OnMessage(new DiagnosticMessage($"{_finished} of {total} tests finished"));
        }

        return results.OnMessage(message);
    }
}
