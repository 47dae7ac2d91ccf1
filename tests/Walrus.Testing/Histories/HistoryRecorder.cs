namespace Walrus.Testing.Histories;

/// <summary>
/// Records the requests and responses of one topic's clients, on one monotonic clock. A client starts an operation here before it sends the
/// request, and ends it on its <see cref="Invocation"/> after the response. An operation that never ends has an unknown outcome.
/// Thread-safe.
/// </summary>
public sealed class HistoryRecorder
{
    private readonly Lock _gate = new();
    private readonly List<Operation> _operations = [];
    private readonly string _topic;
    private readonly int _partitions;
    private readonly TimeProvider _time;

    /// <summary>Creates an empty history.</summary>
    public HistoryRecorder(string topic, int partitions, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(partitions, 1);
        _topic = topic;
        _partitions = partitions;
        _time = time;
    }

    /// <summary>Starts an append. The value must be unique in the history.</summary>
    public Invocation Append(string client, string value, int? partition = null) => Begin(new Operation
    {
        Number = 0,
        Client = client,
        Kind = OperationKind.Append,
        Partition = partition,
        Values = [value],
        Started = 0,
    });

    /// <summary>Starts a read from an offset.</summary>
    public Invocation Read(string client, int partition, long from) => Begin(new Operation
    {
        Number = 0,
        Client = client,
        Kind = OperationKind.Read,
        Partition = partition,
        Offset = from,
        Started = 0,
    });

    /// <summary>Starts a GET of the shared cursor's next record.</summary>
    public Invocation Take(string client) => Begin(new Operation { Number = 0, Client = client, Kind = OperationKind.Take, Started = 0 });

    /// <summary>
    /// Starts a request for a group's next records. Without <paramref name="visibility"/>, their delivery completes them.
    /// </summary>
    public Invocation Receive(string client, string group, int entriesMax, TimeSpan? visibility) => Begin(new Operation
    {
        Number = 0,
        Client = client,
        Kind = OperationKind.Receive,
        Group = group,
        GivenMax = entriesMax,
        Visibility = visibility is { } time ? (long)(time.TotalSeconds * _time.TimestampFrequency) : null,
        Started = 0,
    });

    /// <summary>Starts the acknowledgement or release of a delivered record.</summary>
    public Invocation Settle(string client, string group, GivenEntry entry, bool isAcknowledgement) => Begin(new Operation
    {
        Number = 0,
        Client = client,
        Kind = OperationKind.Settle,
        Group = group,
        Given = [entry],
        IsAcknowledgement = isAcknowledgement,
        Started = 0,
    });

    /// <summary>Returns the history so far. Operations in flight have an unknown outcome.</summary>
    public History Snapshot()
    {
        lock (_gate)
        {
            return new History(_topic, _partitions, [.. _operations]);
        }
    }

    /// <summary>Ends an operation at the current time.</summary>
    internal void End(int number, Func<Operation, Operation> change)
    {
        long now = _time.GetTimestamp();
        lock (_gate)
        {
            if (_operations[number].Ended != Operation.Never)
            {
                throw new InvalidOperationException($"Operation {number} has already ended.");
            }

            _operations[number] = change(_operations[number]) with { Ended = now };
        }
    }

    private Invocation Begin(Operation operation)
    {
        lock (_gate)
        {
            int number = _operations.Count;
            _operations.Add(operation with { Number = number, Started = _time.GetTimestamp() });
            return new Invocation(this, number);
        }
    }
}
