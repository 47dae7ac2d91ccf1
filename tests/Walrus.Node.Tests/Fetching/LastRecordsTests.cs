using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Node.Tests.Fetching;

public sealed class LastRecordsTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(1_000)]
    [InlineData(1_000_000_000)]
    public async Task Search_InLogsWithRandomGaps_FindsTheFirstOfTheLastRecords(int stepMax)
    {
        Random random = new(stepMax);
        for (int round = 0; round < 100; round++)
        {
            long at = 5;
            long[] offsets =
                [.. Enumerable.Range(0, random.Next(600)).Select(_ => at += random.Next(9) == 0 ? 1 + random.Next(stepMax) : 1)];
            (int count, Offset end) = (random.Next(1, 700), new Offset(at + 1 + random.Next(stepMax)));
            LastRecords search = new(new Log(from => offsets.Where(offset => offset >= from), 0), default, new(6), isCompacted: true);

            long found = (await search.FindAsync(end, count, CancellationToken.None)).ShouldNotBeNull().Value;

            found.ShouldBeGreaterThanOrEqualTo(6);
            offsets.Where(offset => offset >= found).ShouldBe(offsets.TakeLast(count));
        }
    }

    [Fact]
    public async Task Search_ForABillionRecordsWithoutGaps_DoesNotReadThemAll()
    {
        Log log = new(static from => Enumerable.Range(0, 7).Select(step => from + step), valueBytes: 100_000);
        LastRecords search = new(log, default, Offset.Zero, isCompacted: false);

        (await search.FindAsync(new Offset(3_000_000_000), 1_000_000_000, CancellationToken.None)).ShouldBe(new Offset(2_000_000_000));
        log.Reads.ShouldBeLessThan(1_000);
    }

    /// <summary>A partition that returns up to seven records per read.</summary>
    private sealed class Log(Func<long, IEnumerable<long>> offsetsFrom, int valueBytes) : IPartitionReader
    {
        private readonly byte[] _value = new byte[valueBytes];

        public int Reads { get; private set; }

        public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            Reads++;
            Entry[] entries = [.. offsetsFrom(from.Value).Take(7).Select(offset => new Entry(new Offset(offset), default, _value))];
            return new(new PartitionRead(entries.Length > 0 ? PartitionReadStatus.Entries : PartitionReadStatus.AtEnd, entries, default));
        }

        public ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<PartitionRead> ReadSegmentAsync(
            SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) => throw new NotSupportedException();

        public IPartitionWatch Watch() => throw new NotSupportedException();
    }
}
