using System.Globalization;

namespace Walrus.EndToEnd.Tests.Kafka.Traffic;

/// <summary>
/// Judges what the producer and the group of one topic report. Entries are numbered from 0 in each partition, so an entry whose offset is
/// not its number shows that one was lost or stored twice. Times are those of the client's clock. Thread-safe.
/// </summary>
internal sealed class TrafficLedger
{
    private const int FaultsKeptMax = 20;

    private readonly Lock _gate = new();
    private readonly Progress[] _acknowledged = new Progress[KafkaTraffic.Partitions];
    private readonly Progress[] _read = new Progress[KafkaTraffic.Partitions];
    private readonly long?[] _position = new long?[KafkaTraffic.Partitions];
    private readonly Dictionary<int, (string Id, int Partitions)> _members = [];
    private readonly List<TimeSpan> _latencies = [];
    private readonly List<string> _faults = [];
    private TimeSpan _acknowledgedGap;
    private TimeSpan _readGap;
    private int _readAgain;
    private int _assignments;
    private int _departures;

    /// <summary>Entries that the group has read, of the partition that has the fewest.</summary>
    public long ReadOfEach => Locked(() => _read.Min(static partition => partition.Count));

    /// <summary>The number of acknowledged records in each partition.</summary>
    public long[] AcknowledgedCounts => Locked(() => Array.ConvertAll(_acknowledged, static partition => partition.Count));

    /// <summary>True when the group has read every acknowledged entry.</summary>
    public bool IsAllRead =>
        Locked(() => _read.Zip(_acknowledged).All(static partition => partition.First.Count >= partition.Second.Count));

    /// <summary>True when every member has a share of the partitions, and the shares add up.</summary>
    public bool IsSharedOut =>
        Locked(() =>
            _members.Values.Count(static member => member.Partitions > 0) == KafkaTraffic.Members
                && _members.Values.Sum(static member => member.Partitions) == KafkaTraffic.Partitions);

    /// <summary>The first things that went wrong.</summary>
    public IReadOnlyList<string> Faults => Locked(_faults.ToArray);

    /// <summary>The figures since <see cref="BeginMeasuring"/>.</summary>
    public TrafficFigures Figures =>
        Locked(() => new TrafficFigures([.. _latencies.Order()], _acknowledgedGap, _readGap, _assignments, _departures, _readAgain));

    /// <summary>Drops the figures so far, which are those of processes that start. Faults stay.</summary>
    public void BeginMeasuring()
    {
        lock (_gate)
        {
            _latencies.Clear();
            _acknowledgedGap = _readGap = TimeSpan.Zero;
            _assignments = _departures = _readAgain = 0;
        }
    }

    /// <summary>The producer was told that an entry is stored.</summary>
    public void Acknowledged(int partition, long number, TimeSpan at)
    {
        lock (_gate)
        {
            if (number != _acknowledged[partition].Count)
            {
                Fail($"partition {partition}: entry {number} was acknowledged in place of {_acknowledged[partition].Count}");
            }

            Advance(ref _acknowledged[partition], number, at, ref _acknowledgedGap);
        }
    }

    /// <summary>A member of the group got an entry that was due to be sent at <paramref name="due"/>.</summary>
    public void Read(int partition, long offset, long number, TimeSpan due, TimeSpan at)
    {
        lock (_gate)
        {
            if (number != offset)
            {
                Fail($"partition {partition}: offset {offset} holds entry {number}");
            }

            if (offset > _read[partition].Count || offset != (_position[partition] ?? offset))
            {
                Fail(
                    $"partition {partition}: the group went to offset {offset} in place of "
                        + $"{_position[partition] ?? _read[partition].Count}");
            }

            _position[partition] = offset + 1;
            if (offset < _read[partition].Count)
            {
                _readAgain++;
                return;
            }

            _latencies.Add(at - due);
            Advance(ref _read[partition], offset, at, ref _readGap);
        }
    }

    /// <summary>A member got its partitions. It goes on where the group has committed, which may lie before what was read.</summary>
    public void Assigned(int member, string id, IReadOnlyList<int> partitions)
    {
        lock (_gate)
        {
            if (_members.TryGetValue(member, out (string Id, int) before) && before.Id != id)
            {
                Fail($"the group lost member {before.Id}, which is back as {id}");
            }

            _members[member] = (id, partitions.Count);
            _assignments++;
            foreach (int partition in partitions)
            {
                _position[partition] = null;
            }
        }
    }

    /// <summary>A member gave up and closed its consumer. It may come back under another id.</summary>
    public void Left(int member)
    {
        lock (_gate)
        {
            _members.Remove(member);
            _departures++;
        }
    }

    /// <summary>Records something that an application must never meet.</summary>
    public void Fail(string what)
    {
        lock (_gate)
        {
            if (_faults.Count < FaultsKeptMax)
            {
                _faults.Add(what);
            }
        }
    }

    private static void Advance(ref Progress progress, long number, TimeSpan at, ref TimeSpan longestGap)
    {
        longestGap = progress.Count > 0 && at - progress.At > longestGap ? at - progress.At : longestGap;
        progress = new Progress(number + 1, at);
    }

    private T Locked<T>(Func<T> look)
    {
        lock (_gate)
        {
            return look();
        }
    }

    private readonly record struct Progress(long Count, TimeSpan At);
}

/// <summary>What a run came to.</summary>
/// <param name="Latencies">From when each entry was due to be sent until it was read, the shortest first.</param>
/// <param name="AcknowledgedGap">The longest time between two acknowledgements of a partition.</param>
/// <param name="ReadGap">The longest time between two new entries that were read of a partition.</param>
/// <param name="Assignments">How often a member got its partitions anew.</param>
/// <param name="Departures">How often a member gave up its place.</param>
/// <param name="ReadAgain">Entries that were read again after a new assignment.</param>
internal sealed record TrafficFigures(
    IReadOnlyList<TimeSpan> Latencies, TimeSpan AcknowledgedGap, TimeSpan ReadGap, int Assignments, int Departures, int ReadAgain)
{
    /// <summary>The latency that this share of all entries did not exceed.</summary>
    public TimeSpan AtShare(double share) =>
        Latencies.Count == 0 ? TimeSpan.Zero : Latencies[(int)Math.Ceiling(Latencies.Count * share) - 1];

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Latencies.Count} entries, p50 {AtShare(0.5).TotalMilliseconds:F0} ms, p99 {AtShare(0.99).TotalMilliseconds:F0} ms; longest gap "
            + $"{AcknowledgedGap.TotalMilliseconds:F0} ms acknowledged, {ReadGap.TotalMilliseconds:F0} ms read; "
            + $"{Assignments} new assignments, {Departures} members gave up, {ReadAgain} read again");
}
