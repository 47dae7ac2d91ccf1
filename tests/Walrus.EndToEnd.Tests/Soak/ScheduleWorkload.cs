using System.Collections.Concurrent;
using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Scheduled records with different delays, so that every fault and backup meets pending ones. A typed reader follows.</summary>
internal sealed class ScheduleWorkload(Site site, SoakLog log) : ISoakWorkload
{
    private const int RecordsPerSecond = 20;
    private const int DelaySecondsMax = 30;

    private readonly ConcurrentQueue<int> _received = [];
    private volatile int _acknowledged;

    public string Topic => "reminders";

    public long Progress => _received.Count;

    private IEnumerable<int> Awaited => Enumerable.Range(0, _acknowledged).Except(_received);

    public async Task CreateAsync()
    {
        await site.CreateTopicAsync(Topic);
        await site.RunCliAsync("topics", "schedule", Topic);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        await using WalrusConnection walrus = site.ConnectAsGroupMember();
        using CancellationTokenSource done = new();
        Task following = FollowAsync(walrus.Reader, done.Token);
        try
        {
            await await Task.WhenAny(Pace.RepeatAsync(TimeSpan.FromSeconds(1), () => ProduceAsync(walrus.Producer), stop), following);
            await Wait.UntilAsync(
                () => Task.FromResult(!Awaited.Any()), "all reminders arrive", () => $"Missing: {string.Join(", ", Awaited.Take(10))}");
        }
        finally
        {
            await done.CancelAsync();
            await Task.WhenAny(following);
        }
    }

    /// <summary>Delivery is at least once, so duplicates are only counted.</summary>
    public Func<Site, Task> Checkpoint()
    {
        int acknowledged = _acknowledged;
        return async target =>
        {
            await using WalrusConnection walrus = target.ConnectAsGroupMember();
            await Wait.UntilAsync(
                async () => (await walrus.Admin.DescribeAsync($"{Topic}.later")).Schedule is { IsComplete: true, Pending: 0 });
            List<TopicRecord<Reminder>> delivered = await walrus.Reader.ReadAsync<Reminder>(Topic).ToListAsync();
            HashSet<int> numbers = [.. delivered.Select(static one => one.Value.Number)];
            RecordAudit.None(Topic, "lost", Enumerable.Range(0, acknowledged).Except(numbers));
            RecordAudit.None(Topic, "early", delivered.Where(static one => one.Timestamp < one.Value.Due).Select(static one => one.Value));
            log.Note($"{Topic} has {numbers.Count} records and {delivered.Count - numbers.Count} duplicates");
        };
    }

    private async Task ProduceAsync(IRecordProducer producer)
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var records = Enumerable.Range(_acknowledged, RecordsPerSecond)
            .Select(number => new Reminder(number, DateTimeOffset.FromUnixTimeSeconds(now + (number % DelaySecondsMax))))
            .Select(static reminder => new ProducerRecord<Reminder>($"{reminder.Number}", reminder) { DeliverAt = reminder.Due });
        await producer.ProduceBatchAsync(Topic, records);
        _acknowledged += RecordsPerSecond;
    }

    private async Task FollowAsync(IRecordReader reader, CancellationToken done)
    {
        await foreach (TopicRecord<Reminder> record in reader.ReadAsync<Reminder>(Topic, new() { Follow = true }, done))
        {
            _received.Enqueue(record.Value.Number);
        }
    }

    private sealed record Reminder(int Number, DateTimeOffset Due);
}
