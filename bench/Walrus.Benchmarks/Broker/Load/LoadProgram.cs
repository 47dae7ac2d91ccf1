using System.Diagnostics;
using Walrus.Cli.Bench.Latency;

namespace Walrus.Benchmarks.Broker.Load;

/// <summary>
/// The load generator: one thread over all its connections, in a process of its own, so that it takes as little as can be from the nodes
/// that it measures.
/// </summary>
internal sealed unsafe class LoadProgram : IDisposable
{
    private readonly LoadLine _line;
    private readonly LoadConnection[] _connections;
    private readonly SocketCalls.PollSocket[] _sockets;
    private readonly byte[] _buffer = new byte[1024 * 1024];
    private LatencyHistogram _latencies = new(LatencyHistogram.PreciseBits);
    private long _sent;

    private LoadProgram(LoadLine line)
    {
        _line = line;
        _connections = [.. Enumerable.Range(0, line.Connections).Select(number => new LoadConnection(line, number))];
        _sockets =
        [
            .. _connections.Select(connection => new SocketCalls.PollSocket { Socket = connection.Handle, Wanted = SocketCalls.PollIn }),
        ];
    }

    /// <summary>Runs one load and prints what it measured.</summary>
    public static int Run(LoadLine line)
    {
        _ = SocketCalls.Control(SocketCalls.TimerSlack, 1);
        using LoadProgram program = new(line);
        Console.WriteLine(program.Measure());
        return 0;
    }

    public void Dispose()
    {
        foreach (LoadConnection connection in _connections)
        {
            connection.Dispose();
        }
    }

    private LoadFigures Measure()
    {
        if (_line.Rate == 0)
        {
            Array.ForEach(_connections, connection => connection.Ask(_line.Depth, Stopwatch.GetTimestamp()));
        }

        _ = RunFor(_line.WarmUp);
        _latencies = new LatencyHistogram(LatencyHistogram.PreciseBits);
        (long Entries, long Empties, long Bytes) before = Sums();
        TimeSpan processor = Environment.CpuUsage.TotalTime;
        TimeSpan taken = RunFor(_line.Time);
        processor = Environment.CpuUsage.TotalTime - processor;
        (long Entries, long Empties, long Bytes) after = Sums();
        if (_latencies.Count == 0)
        {
            throw new InvalidOperationException("Nothing was answered.");
        }

        return new LoadFigures(
            _latencies.Count - (after.Empties - before.Empties),
            after.Entries - before.Entries,
            after.Bytes - before.Bytes,
            taken,
            _latencies.AtQuantile(0.5),
            _latencies.AtQuantile(0.99),
            processor / taken);
    }

    private (long Entries, long Empties, long Bytes) Sums() =>
        (_connections.Sum(connection => connection.Answers.Entries), _connections.Sum(connection => connection.Answers.Empties),
            _connections.Sum(connection => connection.Bytes));

    /// <summary>Runs until the time is over or there is nothing more to get; says how long that was.</summary>
    private TimeSpan RunFor(TimeSpan time)
    {
        long start = Stopwatch.GetTimestamp();
        long first = _sent;
        TimeSpan taken;
        while ((taken = Stopwatch.GetElapsedTime(start)) < time)
        {
            TimeSpan pause = _line.Rate > 0 ? AskWhatIsDue(start, first, taken) : time - taken;
            if (Wait(pause) && ServeAnswers())
            {
                return Stopwatch.GetElapsedTime(start);
            }
        }

        return taken;
    }

    /// <summary>Sends all that is due; gives the time until the next is.</summary>
    private TimeSpan AskWhatIsDue(long start, long first, TimeSpan now)
    {
        while (true)
        {
            TimeSpan due = TimeSpan.FromSeconds((_sent - first) / _line.Rate);
            if (due > now)
            {
                return due - now;
            }

            _connections[_sent++ % _connections.Length].Ask(1, start + (long)(due.TotalSeconds * Stopwatch.Frequency));
        }
    }

    private bool Wait(TimeSpan time)
    {
        SocketCalls.TimeSpec timeout = new()
        {
            Seconds = (nint)time.TotalSeconds,
            Nanoseconds = (nint)(time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick),
        };
        fixed (SocketCalls.PollSocket* sockets = _sockets)
        {
            return SocketCalls.Poll(sockets, (nuint)_sockets.Length, &timeout, 0) > 0;
        }
    }

    /// <summary>True when a load that gets entries has got the last.</summary>
    private bool ServeAnswers()
    {
        bool isDry = false;
        for (int i = 0; i < _sockets.Length; i++)
        {
            if (_sockets[i].Found == 0)
            {
                continue;
            }

            LoadConnection connection = _connections[i];
            int answers = connection.Receive(_buffer, _latencies);
            isDry |= connection.Answers.Empties > 0 && _line.Rate == 0;
            if (_line.Rate == 0 && answers > 0)
            {
                connection.Ask(answers, Stopwatch.GetTimestamp());
            }
        }

        return isDry;
    }
}
