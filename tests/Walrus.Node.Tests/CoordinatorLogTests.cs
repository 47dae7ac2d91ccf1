using System.Globalization;
using Walrus.Cluster.Coordinators;
using Walrus.Kafka.Coordination;

namespace Walrus.Node.Tests;

public sealed class CoordinatorLogTests
{
    /// <summary>A log is a list of change numbers. Brackets are the start and the end of an empty snapshot.</summary>
    [Theory]
    [InlineData("[ ] 1 2 3", "1 2 3")]
    [InlineData("[ ] 1 3 4", "1")]
    [InlineData("[ ] 2 3", "")]
    [InlineData("[ ] 1 3 [ ] 1 2", "1 2")]
    [InlineData("[ ] 1 [ ] 2", "")]
    [InlineData("[ ] 1 2 [", "1 2")]
    [InlineData("[ ] 1 3 [ ] 0 0", "0 0")]
    public void Replay_OfNumberedChanges_AppliesThoseBeforeTheFirstGap(string stored, string applied)
    {
        CoordinatorLog<RecordingTable> log = new(isWhole: false, static () => new RecordingTable(), TimeProvider.System);

        foreach (string item in stored.Split(' '))
        {
            (CoordinatorEntryKind kind, int number) = item switch
            {
                "[" => (CoordinatorEntryKind.SnapshotBegins, 7),
                "]" => (CoordinatorEntryKind.SnapshotEnds, 7),
                _ => (CoordinatorEntryKind.Change, int.Parse(item, CultureInfo.InvariantCulture)),
            };
            CoordinatorEnvelope envelope = new(kind, SegmentNumber.First, number, new[] { (byte)number });
            log.TryApply(SegmentNumber.First, envelope.Encode()).ShouldBeTrue();
        }

        string.Join(' ', log.Table.Applied).ShouldBe(applied);
    }

    private sealed class RecordingTable : ICoordinatorTable
    {
        public List<byte> Applied { get; } = [];

        public TimeSpan? NextDeadline => null;

        public long Bytes => 0;

        public long TransientBytes => 0;

        public bool TryApply(ReadOnlyMemory<byte> record, TimeSpan now)
        {
            Applied.Add(record.Span[0]);
            return true;
        }

        public void LogTime(TimeSpan now, CoordinatorEffects effects) => throw new NotSupportedException();

        public IEnumerable<ICoordinatorRecord> Snapshot() => throw new NotSupportedException();

        public void Advance(TimeSpan now, CoordinatorEffects effects) => throw new NotSupportedException();

        public void ForgetTopics(Func<TopicId, bool> isGone) => throw new NotSupportedException();
    }
}
