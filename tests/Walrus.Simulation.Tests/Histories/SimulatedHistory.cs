using Walrus.Testing.Histories;

namespace Walrus.Simulation.Tests.Histories;

/// <summary>
/// Clients of a correct topic and its cursor, by a seed: each asks one thing after another, each thing is done at a moment between its
/// beginning and its end, or late or never when its client is told nothing. Closes with readings from 0 to the end. Correct by
/// construction, without any of the checker's reasoning.
/// </summary>
internal sealed class SimulatedHistory
{
    private readonly Random _random;
    private readonly List<(long Effect, Operation Operation)> _steps = [];
    private readonly Random _partitions;
    private readonly List<string>[] _logs;
    private readonly int[] _cursors;

    private SimulatedHistory(int seed, int clients, int each, int partitions)
    {
        _partitions = new Random(seed);
        _logs = [.. Enumerable.Range(0, partitions).Select(_ => new List<string>())];
        _cursors = new int[partitions];
        _random = new Random(seed);
        TellsOffsets = seed % 2 == 0;
        long last = 0;
        for (int client = 0; client < clients; client++)
        {
            long now = _random.Next(20);
            for (int turn = 0; turn < each; turn++)
            {
                long effect = now + _random.Next(10);
                long ended = effect + _random.Next(10);
                _steps.Add(Step(client, now, effect, ended));
                now = ended + 1 + _random.Next(6);
                last = Math.Max(last, now);
            }
        }

        for (int reader = 0; reader < 2 * partitions; reader++)
        {
            _steps.Add((last + 2, Reading($"reader-{reader}", reader % partitions, last + 1, last + 3)));
            last += _random.Next(5);
        }
    }

    private bool TellsOffsets { get; }

    /// <summary>A history with so many clients, each with so many requests.</summary>
    public static History Of(int seed, int clients, int each, int partitions = 1) =>
        new SimulatedHistory(seed, clients, each, partitions).Run();

    private static Operation Reading(string client, int partition, long started, long ended) => new()
    {
        Number = 0,
        Client = client,
        Kind = OperationKind.Read,
        Partition = partition,
        Offset = 0,
        Outcome = OperationOutcome.Done,
        SaidEnd = true,
        Started = started,
        Ended = ended,
    };

    private (long, Operation) Step(int client, long now, long effect, long ended)
    {
        OperationKind kind = (OperationKind)_random.Next(3);
        OperationOutcome outcome = _random.Next(6) switch
        {
            0 => OperationOutcome.Unknown,
            1 => OperationOutcome.NotDone,
            _ => OperationOutcome.Done,
        };
        Operation operation =
            new() { Number = 0, Client = $"client-{client}", Kind = kind, Partition = 0, Started = now, Ended = ended, Outcome = outcome };
        if (outcome == OperationOutcome.Unknown)
        {
            // Done now, some time later than its client waits, or never.
            effect = _random.Next(3) switch { 0 => effect, 1 => effect + _random.Next(200), _ => Operation.Never };
            operation = operation with { Ended = _random.Next(2) == 0 ? ended : Operation.Never };
        }

        return (effect, operation);
    }

    private History Run()
    {
        List<Operation> operations = [];
        foreach ((long effect, Operation step) in _steps.OrderBy(step => step.Effect))
        {
            Operation asked = step with
            {
                Number = operations.Count,
                Partition = step.Client.StartsWith("reader", StringComparison.Ordinal) ? step.Partition : _partitions.Next(_logs.Length),
            };
            operations.Add(asked.Kind switch
            {
                OperationKind.Append => Append(asked, effect),
                OperationKind.Read => Read(asked),
                _ => Take(asked, effect),
            });
        }

        return new History("simulated", _logs.Length, operations);
    }

    private Operation Append(Operation asked, long effect)
    {
        string value = $"{asked.Client}:{asked.Number}";
        List<string> log = _logs[asked.Partition!.Value];
        bool isDone = asked.Outcome != OperationOutcome.NotDone && effect != Operation.Never;
        if (isDone)
        {
            log.Add(value);
        }

        return asked with
        {
            Values = [value],
            Offset = isDone && TellsOffsets && asked.Outcome == OperationOutcome.Done ? log.Count - 1 : null,
        };
    }

    private Operation Read(Operation asked)
    {
        List<string> log = _logs[asked.Partition!.Value];
        int from = asked.Client.StartsWith("reader", StringComparison.Ordinal) ? 0 : _random.Next(log.Count + 2);
        int count = from >= log.Count ? 0 : asked.SaidEnd ? log.Count - from : _random.Next(1, Math.Min(4, log.Count - from + 1));
        bool isEnd = from + count >= log.Count;
        return asked.Outcome == OperationOutcome.Done
            ? asked with { Offset = from, Values = [.. log.Skip(from).Take(count)], SaidEnd = isEnd }
            : asked with { Offset = from };
    }

    private Operation Take(Operation asked, long effect)
    {
        // It begins with some partition and takes from the first that has an entry.
        int from = asked.Partition!.Value;
        int partition = Enumerable.Range(from, _logs.Length).Select(each => each % _logs.Length)
            .FirstOrDefault(each => _cursors[each] < _logs[each].Count, -1);
        bool isMoved = asked.Outcome != OperationOutcome.NotDone && effect != Operation.Never && partition >= 0;
        string? value = isMoved ? _logs[partition][_cursors[partition]++] : null;
        return asked.Outcome switch
        {
            OperationOutcome.Done when value is null => asked with { Outcome = OperationOutcome.Empty },
            OperationOutcome.Done => asked with { Values = [value!] },
            _ => asked,
        };
    }
}
