using System.Globalization;
using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Kafka.Moving;
using static Walrus.EndToEnd.Tests.Kafka.Moving.CountingApplication;

namespace Walrus.EndToEnd.Tests.Soak;

/// <summary>Exactly-once processing. The application restarts regularly, and so depends on its compacted changelog.</summary>
internal sealed class CountingWorkload(Site site, SoakLog log) : ISoakWorkload
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(100);

    private readonly CountingApplication _application =
        new() { InputPeriod = TimeSpan.FromSeconds(1), ConsumerLog = message => log.Note($"Exactly-once consumer: {message}") };

    public string Topic => Topics[0];

    public long Progress => _application.Processed;

    public Task CreateAsync() => CreateTopicsAsync(site.Kafka);

    public async Task RunAsync(CancellationToken stop)
    {
        await Task.WhenAll(
            _application.WriteInputsAsync(site.Kafka, stop), Pace.RepeatAsync(TimeSpan.FromSeconds(1), () => ProcessAsync(stop), stop));
        await CatchUpAsync(site, _application.Inputs);
    }

    /// <summary>The application continues on the cluster. Its outputs are right only if offsets, changelog and outputs agreed.</summary>
    public Func<Site, Task> Checkpoint()
    {
        int acknowledged = _application.Inputs;
        return async target =>
        {
            var inputs = Read(target.Kafka, Topic).ConvertAll(static input => (input.Partition, Number: Parse(input.Value)));
            RecordAudit.Check(Topic, inputs, acknowledged);
            await CatchUpAsync(target, inputs.Count);
            var outputs = Read(target.Kafka, Topics[1]).ToLookup(static one => Parse(one.Key), static one => Parse(one.Value));
            RecordAudit.None(Topic, "miscounted", inputs.Where(input => !outputs[input.Number].SequenceEqual([(input.Number / Keys) + 1]))
                .Select(input => $"{input} has the counts [{string.Join(' ', outputs[input.Number])}]"));
            outputs.Count.ShouldBe(inputs.Count);
        };
    }

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);

    private static async Task CatchUpAsync(Site target, int inputs)
    {
        using CancellationTokenSource done = new();
        Task processing = new CountingApplication().ProcessAsync(target.Kafka, () => done.IsCancellationRequested);
        try
        {
            await Wait.UntilAsync(() => processing.IsCompleted || Read(target.Kafka, Topics[1]).Count >= inputs);
        }
        finally
        {
            await done.CancelAsync();
            await processing;
        }
    }

    private async Task ProcessAsync(CancellationToken stop)
    {
        Task over = Pace.DelayAsync(Lifetime, stop);
        try
        {
            await _application.ProcessAsync(site.Kafka, () => over.IsCompleted);
        }
        catch (KafkaException error)
        {
            log.Note($"The exactly-once application restarts after an error: {error.Message}");
        }
    }
}
