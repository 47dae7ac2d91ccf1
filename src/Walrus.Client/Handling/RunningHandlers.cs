using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Tracks a queue's running handlers, and reports those that seem to hang to the log and the health check. Thread-safe.</summary>
internal sealed partial class RunningHandlers(ConsumerSettings settings, TimeProvider time, ILogger log)
{
    // An abandoned handler may hold a thread, and holds its record's memory.
    private const int AbandonedMax = 1_000;

    private readonly Lock _gate = new();
    private readonly HashSet<HeldRecord> _running = [];
    private readonly Dictionary<HeldRecord, string> _hung = [];

    public void Add(HeldRecord record)
    {
        lock (_gate)
        {
            _running.Add(record);
        }
    }

    public void Remove(HeldRecord record)
    {
        lock (_gate)
        {
            _running.Remove(record);
            if (_hung.Remove(record))
            {
                settings.Health?.HandlerProblem = _hung.Values.FirstOrDefault();
            }
        }
    }

    /// <summary>Reports each handler that has run for two lock durations, once.</summary>
    public void ReportSlow()
    {
        TimeSpan usualMax = 2 * settings.LockDuration;
        HeldRecord[] slow;
        lock (_gate)
        {
            slow = [.. _running.Where(record => time.GetElapsedTime(record.StartedAt) > usualMax)];
        }

        foreach (HeldRecord record in slow)
        {
            Report(record, $"has run for more than {usualMax}, and still locks its record. Set HandlerTimeout to limit that time");
        }
    }

    /// <summary>Reports a handler that ignores its timeout. Returns false if there are too many, so its worker must await it.</summary>
    public bool TryAbandon(HeldRecord record)
    {
        Report(record, "has not stopped after HandlerTimeout. Pass its CancellationToken to every call that can wait");
        lock (_gate)
        {
            return _hung.Count <= AbandonedMax;
        }
    }

    private void Report(HeldRecord record, string problem)
    {
        Delivery delivery = record.Delivery;
        lock (_gate)
        {
            string text = $"The handler for topic {delivery.Topic}, group {delivery.Group} at partition {delivery.Partition}, offset "
                + $"{delivery.Offset} {problem}.";
            if (!_running.Contains(record) || !_hung.TryAdd(record, text))
            {
                return;
            }

            settings.Health?.HandlerProblem = _hung.Values.First();
        }

        LogHung(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, problem);
    }

    [LoggerMessage(
        30, LogLevel.Warning, "The handler for topic {Topic}, group {Group} at partition {Partition}, offset {Offset} {Problem}")]
    private partial void LogHung(string topic, string group, int partition, long offset, string problem);
}
