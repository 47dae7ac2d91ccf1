using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Kafka.Moving;
using Walrus.EndToEnd.Tests.Kafka.Traffic;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>An idempotent producer and a consumer group. Old records either expire or move to the object store.</summary>
internal sealed class GroupWorkload(Site site, SoakLog log, GroupProtocol protocol, bool expires) : ISoakWorkload
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(5);

    private TrafficLedger _ledger = new();
    private TimeSpan _startedAt;

    public string Topic => expires ? "expiring" : "tiered";

    public long Progress => _ledger.ReadOfEach;

    public Task CreateAsync() => site.CreateTopicAsync(
        Topic, expires ? [$"retention.ms={Retention.TotalMilliseconds}"] : ["remote.storage.enable=true", "local.retention.ms=30000"]);

    public async Task RunAsync(CancellationToken stop)
    {
        _startedAt = log.Now;
        await using ConfluentTraffic traffic = new(site.Kafka, Topic, protocol, paddingBytes: 2_048);
        _ledger = traffic.Ledger;
        try
        {
            await Pace.RepeatAsync(TimeSpan.FromSeconds(10), SampleAsync, stop);
            await traffic.FinishAsync();
            await SampleAsync();
        }
        finally
        {
            await log.SaveAsync(Topic, traffic.Log);
        }
    }

    public Func<Site, Task> Checkpoint()
    {
        long[] acknowledged = _ledger.AcknowledgedCounts;
        return target => Task.Run(() =>
        {
            var records = CountingApplication.Read<long, long>(target.Kafka, Topic);
            RecordAudit.None(Topic, "misplaced", records.Where(static record => record.Key != record.Offset));

            // No record is written before its time in the producer's schedule.
            long expired = expires ? Math.Max(0, (long)((log.Now - _startedAt - Retention) / KafkaTraffic.Period) + 1) : 0;
            foreach ((int partition, long count) in acknowledged.Index())
            {
                var numbers = records.Where(record => record.Partition == partition).Select(record => (partition, record.Key - expired));
                RecordAudit.Check(Topic, [.. numbers], Math.Max(0, count - expired));
            }
        });
    }

    private Task SampleAsync()
    {
        _ledger.Faults.ShouldBeEmpty(Topic);
        if (_ledger.Figures is { Latencies.Count: > 0 } figures)
        {
            _ledger.BeginMeasuring();
            log.Plot("Delivery latency, p99 of 10 s, ms", $"{Topic}, {protocol} protocol", figures.AtShare(0.99).TotalMilliseconds);
            log.Plot("Delivery latency, median of 10 s, ms", $"{Topic}, {protocol} protocol", figures.AtShare(0.5).TotalMilliseconds);
        }

        return Task.CompletedTask;
    }
}
