namespace Walrus.Cluster;

/// <summary>
/// Finds out what a segment's record is to say of its content, right before it is sealed. Costs a question to each replica that answers; what no replica
/// reports in time stays unknown.
/// </summary>
internal sealed class SegmentContents(IClusterView view, ISegmentPeers peers, TimeProvider time)
{
    /// <summary>
    /// <paramref name="command"/> with what the replicas of the segment know; as it is at the first level, whose nodes do not know the question.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<CompleteSeal> DescribeAsync(CompleteSeal command, CancellationToken cancellationToken)
    {
        ClusterMetadata state = view.State;
        if (state.Level == FormatLevel.First || state.FindPartition(command.Partition)?.Find(command.Segment) is not { } segment || command.End <= segment.Base)
        {
            return command;
        }

        ContentRequest request = new(new SegmentId(command.Partition, command.Segment));
        NodeId[] asked = [.. segment.Replicas.Nodes.Where(node => node == view.Own.Node || view.IsLive(node))];
        var answers = new CopyContent?[asked.Length];
        _ = await time.WithinAsync(
            Limits.SealStragglerPatience, token => Task.WhenAll(asked.Select(async (node, i) => answers[i] = await peers.DescribeAsync(node, request, token))), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return Describe(command, segment.Base, [.. answers.OfType<CopyContent>()]);
    }

    /// <summary>
    /// Size and number of entries are those of a copy that ends where the segment does. Of the times the middle one counts, so that one clock that is wrong
    /// makes nothing old or young; of an even number the later one of the two in the middle, because what is young is kept.
    /// </summary>
    public static CompleteSeal Describe(CompleteSeal command, Offset start, IReadOnlyList<CopyContent> copies)
    {
        SegmentTimes[] times = [.. copies.Where(copy => copy.Times is not null).Select(copy => copy.Times!.Value)];
        SegmentTimes? middle = times.Length == 0 ? null : new SegmentTimes(
            times.Select(known => known.First).Order().ElementAt(times.Length / 2),
            times.Select(known => known.Last).Order().ElementAt(times.Length / 2));
        CopyContent? whole = copies.Where(copy => copy.End == command.End).Select(copy => (CopyContent?)copy).FirstOrDefault();
        long holes = whole is { } counted ? Math.Clamp(command.End - start - counted.Entries, 0, command.End - start - 1) : 0;
        return command with { Holes = holes, Facts = new SegmentFacts(whole?.Bytes, middle) };
    }
}
