using System.Globalization;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Tracks the records that clients sent, read and had acknowledged, and checks the logs against them.</summary>
internal sealed class EntryOracle(SimLoop loop)
{
    private readonly Dictionary<(PartitionId, long), string> _acknowledged = [];
    private readonly Dictionary<(PartitionId, long), string> _seen = [];
    private readonly Dictionary<string, long> _sent = [];
    private readonly HashSet<string> _told = [];

    /// <summary>The number of acknowledged records so far.</summary>
    public int Acknowledged => _acknowledged.Count;

    public void Sending(string value) => _ = _sent.TryAdd(value, loop.Now);

    /// <summary>Returns when the record at this offset was first sent, in ticks. Returns null if no client has seen it.</summary>
    public long? SentAt(PartitionId partition, long offset) =>
        _seen.TryGetValue((partition, offset), out string? value) ? _sent[value] : null;

    public void Acknowledge(PartitionId partition, Offset offset, string value)
    {
        if (!_acknowledged.TryAdd((partition, offset.Value), value) && _acknowledged[(partition, offset.Value)] != value)
        {
            throw new ClusterViolationException(
                "OneEntryPerOffset",
                $"{partition} offset {offset} was acknowledged for {value} and for {_acknowledged[(partition, offset.Value)]}.");
        }

        _ = _told.Add(value);
        See(partition, offset, value, "its writer");
    }

    /// <summary>Records a read. The record is committed, so it must never change.</summary>
    public void See(PartitionId partition, Offset offset, string value, string reader)
    {
        if (!_seen.TryAdd((partition, offset.Value), value) && _seen[(partition, offset.Value)] != value)
        {
            throw new ClusterViolationException(
                "OneEntryPerOffset",
                $"{partition} offset {offset} is {value} for {reader} but was {_seen[(partition, offset.Value)]} before.");
        }

        if (!_sent.ContainsKey(value))
        {
            throw new ClusterViolationException(
                "Provenance", $"{partition} offset {offset} is {value} for {reader}, but no client sent it.");
        }
    }

    /// <summary>
    /// Checks that a partition's final content, as read through one node, has every retained record that a client has seen.
    /// </summary>
    public void Judge(PartitionId partition, PartitionText log, string reader)
    {
        Compare(_acknowledged, "AcknowledgedSurvives", "acknowledged for");
        Compare(_seen, "CommittedNeverGoesBack", "read as");
        CheckOrder(partition, log.Values, reader);

        void Compare(Dictionary<(PartitionId, long), string> known, string rule, string how)
        {
            foreach (((PartitionId of, long offset), string value) in known.OrderBy(item => item.Key.Item2))
            {
                if (of == partition && offset >= log.Start.Value && log.At(offset) != value)
                {
                    throw new ClusterViolationException(
                        rule,
                        $"{partition} offset {offset} was {how} {value}. For {reader}, it "
                            + $"{(log.At(offset) is { } other ? $"is {other}" : $"does not exist, and the log ends at {log.End}")}.");
                }
            }
        }
    }

    /// <summary>
    /// Checks that each record is stored once, and that a writer's acknowledged records are in order. An unacknowledged record may be late,
    /// because it may have waited on another node when the writer's node died.
    /// </summary>
    private void CheckOrder(PartitionId partition, IReadOnlyList<string> log, string reader)
    {
        HashSet<string> there = [];
        Dictionary<string, long> last = [];
        foreach (string value in log)
        {
            if (!_sent.ContainsKey(value))
            {
                throw new ClusterViolationException("Provenance", $"{partition} holds {value} for {reader}, but no client sent it.");
            }

            if (!there.Add(value))
            {
                throw new ClusterViolationException("StoredOnce", $"{partition} holds {value} twice for {reader}.");
            }

            string[] words = value.Split(':');
            long number = long.Parse(words[1], CultureInfo.InvariantCulture);
            if (_told.Contains(value) && number <= last.GetValueOrDefault(words[0], -1))
            {
                throw new ClusterViolationException(
                    "SequentialWriteOrder",
                    $"{partition} at {reader}: {value} follows a later record of its writer, but was acknowledged before that was sent.");
            }

            last[words[0]] = _told.Contains(value) ? number : last.GetValueOrDefault(words[0], -1);
        }
    }
}
