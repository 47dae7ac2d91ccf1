using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>
/// What Kafka's share coordinator stores of one partition. Kafka advances the stored start offset late, so finished records commonly
/// follow it.
/// </summary>
internal sealed record ShareState(long Start, ShareState.Batch[] Batches)
{
    private const ApiKey ReadShareGroupState = (ApiKey)84;

    /// <summary>Returns null unless this broker coordinates the partition, and the user has cluster-action on the cluster.</summary>
    public static async Task<ShareState?> TryReadAsync(SourceConnection broker, string group, SharePartition partition)
    {
        if (!broker.Supports(ReadShareGroupState, 0))
        {
            return null;
        }

        return await broker.SendAsync(
            ReadShareGroupState, 0,
            to =>
            {
                to.Text(group);
                to.Count(1);
                to.Uuid(partition.TopicId);
                to.Count(1);
                to.Int32(partition.Key.Number);
                to.Int32(partition.LeaderEpoch); // With the epoch that it has stored, the coordinator writes nothing.
                to.EndStruct();
                to.EndStruct();
            },
            static (ref from) =>
                from.Structs(static (ref at) => (at.Uuid(), States: at.Structs(Read)).States) is [[var state]] ? state : null);
    }

    /// <summary>Returns the offset of the first unfinished record, the finished ranges after it, and the delivery counts.</summary>
    public (long Offset, OffsetDetails Details) ToProgress()
    {
        var offset = Start;
        var done = new List<long>();
        var failures = new List<long>();
        foreach (var batch in Batches.Where(batch => batch.Last >= Start).OrderBy(static batch => batch.First))
        {
            if (batch.IsFinished && batch.First <= offset)
            {
                offset = Math.Max(offset, batch.Last + 1);
            }
            else if (batch.IsFinished)
            {
                done.AddRange([Math.Max(batch.First, done.LastOrDefault()), batch.Last + 1]);
            }
            else if (batch.Deliveries > 0)
            {
                for (var at = Math.Max(batch.First, offset); at <= batch.Last && failures.Count < 3 * QueueLimits.InFlightMax; at++)
                {
                    failures.AddRange([at, batch.Deliveries, 0]);
                }
            }
        }

        return (offset, new OffsetDetails(Done: done, Failures: failures));
    }

    private static ShareState? Read(ref KafkaReader from)
    {
        _ = from.Int32(); // The partition.
        var error = (KafkaError)from.Int16();
        _ = from.NullableText(); // The error message.
        _ = from.Int32(); // The state epoch.
        var state = new ShareState(from.Int64(), from.Structs(static (ref at) => new Batch(at.Int64(), at.Int64(), at.Int8(), at.Int16())));
        return error == KafkaError.None && state.Start >= 0 ? state : null;
    }

    /// <summary>Records with the same state. <paramref name="Last"/> is inclusive.</summary>
    internal sealed record Batch(long First, long Last, sbyte State, short Deliveries)
    {
        /// <summary>Acknowledged or archived.</summary>
        public bool IsFinished => State is 2 or 4;
    }
}
