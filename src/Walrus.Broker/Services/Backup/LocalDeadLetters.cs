using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Finds the dead letters that are not uploaded yet, and would be lost with the cluster. A manifest lists their records as awaiting their
/// dead letters, so that a rebuilt cluster writes those again. Each letter is read once. Not thread-safe.
/// </summary>
internal sealed class LocalDeadLetters(IClusterView view, IPartitionReader reader, CommittedEnds ends)
{
    /// <summary>How many letters of all topics are remembered. One topic has at most as many as a queue can hold.</summary>
    private const int LettersMax = 100_000;

    private Dictionary<PartitionId, Tail> _tails = [];

    /// <summary>Adds the letters to offsets that were collected before this call. Also returns the warnings for a rebuild.</summary>
    public async Task<Result<(PositionsDocument Positions, string[] Warnings)>> AddToAsync(PositionsDocument positions)
    {
        ClusterMetadata state = view.State;
        TopicMetadata[] topics =
        [
            .. state.Queues.Groups.Values.Select(static settings => settings.DeadLetterTopic).OfType<TopicName>().Distinct()
                .Select(state.FindTopic).OfType<TopicMetadata>(),
        ];
        _tails = (from topic in topics from number in Enumerable.Range(0, topic.Partitions.Length) select topic.PartitionId(number))
            .ToDictionary(static id => id, id => _tails.GetValueOrDefault(id) ?? new Tail());
        List<string> warnings = [];
        foreach (TopicMetadata topic in topics)
        {
            int lettersMax = Math.Min(QueueLimits.InFlightMax, LettersMax / topics.Length) / topic.Partitions.Length;
            foreach ((int number, PartitionMetadata partition) in topic.Partitions.Index())
            {
                Offset local = Offset.Max(partition.Start, ManifestPolicy.UploadedEndOf(partition));
                Result<Offset> first = await UpdateAsync(topic.PartitionId(number), local, lettersMax);
                if (first.Error is { } error)
                {
                    return error;
                }

                RemoveClosed(_tails[topic.PartitionId(number)], topic, number, positions);
                if (_tails[topic.PartitionId(number)].Letters is [var oldest, ..])
                {
                    warnings.Add($"the dead letters from offset {oldest.At} of {topic.Name}/{number} were not uploaded: "
                        + "the open ones are written again");
                }

                if (first.Value > local)
                {
                    warnings.Add($"the dead letters at offsets {local} to {first.Value + -1} of {topic.Name}/{number} were not uploaded, "
                        + $"and are too many to write again: reset their group to process their records again");
                }
            }
        }

        warnings.AddRange(await FindHostedLettersAsync(state, positions));
        ILookup<(string, string, int), FailedDelivery> letters = _tails.Values.SelectMany(static tail => tail.Letters)
            .ToLookup(static one => (one.Origin.Topic, one.Origin.Group, one.Origin.Partition), static one => one.Origin.Failure);
        SavedGroupDocument[] groups = [.. positions.Groups.Select(one => Reopen(one, letters[(one.Topic, one.Group, one.Partition)]))];
        return (positions with { Groups = groups }, [.. warnings]);
    }

    /// <summary>A record that the group has not finished needs no entry, because it is delivered or archived again anyway.</summary>
    private static SavedGroupDocument Reopen(SavedGroupDocument group, IEnumerable<FailedDelivery> letters)
    {
        long[] added =
        [
            .. letters.DistinctBy(static one => one.Offset).Where(one => IsFinished(group, one.Offset))
                .SelectMany(static one => new[] { one.Offset.Value, one.Count, (long)one.Kind }),
        ];
        return added is [] ? group : group with { Failures = [.. group.Failures ?? [], .. added] };
    }

    private static bool IsFinished(SavedGroupDocument group, Offset at)
    {
        // The bounds of the finished ranges alternate between a start and an end.
        int low = 0;
        int high = group.Done.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (group.Done[middle] <= at.Value)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return at.Value < group.Position || low % 2 == 1;
    }

    /// <summary>Forgets the letters that have been retried or discarded.</summary>
    private static void RemoveClosed(Tail tail, TopicMetadata topic, int partition, PositionsDocument positions)
    {
        if (tail.Letters.Count == 0)
        {
            return;
        }

        ILookup<string, SavedGroupDocument> groups = positions.Groups.Where(one => one.Id == topic.Id.Value && one.Partition == partition)
            .ToLookup(static one => one.Group, StringComparer.Ordinal);
        _ = tail.Letters.RemoveAll(letter =>
        {
            CursorName closing = LetterGroups.Of(new TopicName(letter.Origin.Topic), letter.Origin.Group);
            return groups[closing.Value].Any(group => IsFinished(group, letter.At));
        });
    }

    /// <summary>The broker cannot write a hosted consumer's letters again, so a rebuild only reports those that await a retry.</summary>
    private async Task<List<string>> FindHostedLettersAsync(ClusterMetadata state, PositionsDocument positions)
    {
        ILookup<(string, string, int), long> closed =
            positions.Groups.ToLookup(static one => (one.Topic, one.Group, one.Partition), static one => one.Position);
        List<string> warnings = [];
        foreach ((string source, string group) in positions.Groups.Select(static one => (one.Topic, one.Group)).Distinct())
        {
            if (HostedLetters.FindTopic(state, source, group) is not { } topic || state.FindTopic(new TopicName(source)) is not { } queue)
            {
                continue;
            }

            CursorName[] closers = [HostedLetters.RetryGroup, new LetterQueue(queue, group, topic).ClosingGroup];
            foreach ((int number, PartitionMetadata partition) in topic.Partitions.Index())
            {
                long local = Offset.Max(partition.Start, ManifestPolicy.UploadedEndOf(partition)).Value;
                long first = closers.SelectMany(closer => closed[(topic.Name.Value, closer.Value, number)]).Append(local).Max();
                if (await ends.FindAsync(topic.PartitionId(number), CancellationToken.None) is not { } end || end.Value > first)
                {
                    warnings.Add($"the dead letters from offset {first} of {topic.Name}/{number} were not uploaded: "
                        + $"reset group {group} of {source} to process their records again");
                }
            }
        }

        return warnings;
    }

    /// <summary>Reads a partition's new letters. Returns the first offset from which all letters are remembered.</summary>
    private async Task<Result<Offset>> UpdateAsync(PartitionId partition, Offset local, int lettersMax)
    {
        BrokerError unreadable = BrokerError.Unavailable($"the dead letters in {view.State.NameOf(partition)} cannot be read");
        if (await ends.FindAsync(partition, CancellationToken.None) is not { } end)
        {
            return unreadable;
        }

        (Tail tail, Offset first) = (_tails[partition], new Offset(Math.Max(local.Value, end.Value - lettersMax)));
        _ = tail.Letters.RemoveAll(letter => letter.At < first);
        for (tail.Next = Offset.Max(tail.Next, first); tail.Next < end;)
        {
            PartitionRead read = await reader.ReadAsync(partition, tail.Next, RecordMover.ReadBytes, CancellationToken.None);
            if (read.Status is not (PartitionReadStatus.Entries or PartitionReadStatus.AtEnd))
            {
                return unreadable;
            }

            if (read.Entries is not [.., var last])
            {
                break;
            }

            foreach (Entry letter in read.Entries)
            {
                if (DeadLetterFormat.OriginOf(letter) is { } origin)
                {
                    tail.Letters.Add((letter.Offset, origin));
                }
            }

            tail.Next = last.Offset.Next;
        }

        return first;
    }

    private sealed class Tail
    {
        public Offset Next { get; set; }

        public List<(Offset At, DeadLetterOrigin Origin)> Letters { get; } = [];
    }
}
