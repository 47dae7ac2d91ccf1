using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Workers;

/// <summary>Compares what the handlers of one queue did with what was produced. Each violation begins with its rule.</summary>
internal sealed class WorkerAudit(string topic, IReadOnlyList<ShopEvent> produced, IEnumerable<HandlerCall> allCalls)
{
    public const string ValueIsWhole = nameof(ValueIsWhole);
    public const string HealthyIsNotPunished = nameof(HealthyIsNotPunished);
    public const string KeyStaysInOrder = nameof(KeyStaysInOrder);

    private readonly HandlerCall[] _calls = [.. allCalls.Where(call => call.Topic == topic).OrderBy(static call => call.Time)];

    public async Task<List<string>> FindViolationsAsync(IRecordReader reader, string group)
    {
        List<TopicRecord<ShopEvent>> letters = await reader.ReadAsync<ShopEvent>($"{group}.dead").ToListAsync();
        HashSet<int> dead = [.. letters.Select(static letter => letter.Value.Id)];
        return [.. CheckValues(letters), .. CheckOutcomes(dead), .. CheckOrder(), .. CheckOverlaps()];
    }

    private IEnumerable<string> CheckValues(List<TopicRecord<ShopEvent>> letters) =>
        from value in _calls.Select(static call => call.Value).Concat(letters.Select(static letter => letter.Value))
        where value != produced[value.Id]
        select $"{ValueIsWhole}: {topic} delivered {value} for {produced[value.Id]}.";

    private IEnumerable<string> CheckOutcomes(HashSet<int> dead)
    {
        HashSet<int> succeeded = [.. Successes().Select(static value => value.Id)];
        foreach (ShopEvent value in produced)
        {
            bool isHealthy = value.Behaviour < Behaviour.Hangs && !(value is Audited && topic == "orders");
            if (succeeded.Contains(value.Id) != isHealthy || dead.Contains(value.Id) == isHealthy)
            {
                yield return $"{HealthyIsNotPunished}: in {topic}, {value} succeeded: {succeeded.Contains(value.Id)}, "
                    + $"has a dead letter: {dead.Contains(value.Id)}.";
            }
        }
    }

    /// <summary>Delivery is at least once, so only each record's first success must be in order.</summary>
    private IEnumerable<string> CheckOrder() =>
        from key in Successes().DistinctBy(static value => value.Id).GroupBy(static value => value.Key, static value => value.Id)
        where !key.SequenceEqual(key.Order())
        select $"{KeyStaysInOrder}: in {topic}, key {key.Key} finished {string.Join(' ', key)}.";

    private IEnumerable<string> CheckOverlaps()
    {
        HashSet<(int Process, string Key)> running = [];
        foreach (HandlerCall call in _calls)
        {
            if (call.Step != CallStep.Began)
            {
                running.Remove((call.Process, call.Value.Key));
            }
            else if (!running.Add((call.Process, call.Value.Key)))
            {
                yield return $"{KeyStaysInOrder}: in {topic}, one process ran {call.Value} beside another record of its key.";
            }
        }
    }

    private IEnumerable<ShopEvent> Successes() =>
        _calls.Where(static call => call.Step == CallStep.Succeeded).Select(static call => call.Value);
}
