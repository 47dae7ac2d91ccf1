using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

internal sealed record OpenLetter(Entry Record, ParsedLetter Parsed)
{
    public Offset Offset => Record.Offset;
}

/// <summary>One read of a dead-letter partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Scanned">The offsets that the read has covered.</param>
/// <param name="Open">All of the queue's open letters at those offsets.</param>
/// <param name="Selected">Those that match the filter.</param>
/// <param name="Closed">The partition's state.</param>
internal sealed record LetterPage(
    PartitionId Partition, OffsetRange Scanned, IReadOnlyList<OpenLetter> Open, IReadOnlyList<OpenLetter> Selected, ClosedLetters Closed);

/// <summary>
/// Reads a queue's open letters for one request. It stops after a few seconds, and the next request continues. The ends are fixed by the
/// first request, because republished records can fail again. Not thread-safe.
/// </summary>
internal sealed class LetterScan
{
    public static readonly TimeSpan StepTime = TimeSpan.FromSeconds(2);

    private readonly LetterSelection _selection;
    private readonly ClosedLetterStore _store;
    private readonly RecordMover _reader;
    private readonly long[] _next;

    /// <summary>Begins or continues a scan.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="ends">The high watermark of each dead-letter partition.</param>
    /// <param name="until">From the client: each partition's end, optionally followed by where each continues.</param>
    /// <param name="selection">The filter.</param>
    /// <param name="store">Reads the closed letters.</param>
    /// <param name="reader">Reads the records.</param>
    public LetterScan(
        LetterQueue queue, long[] ends, IReadOnlyList<long>? until, LetterSelection selection, ClosedLetterStore store, RecordMover reader)
    {
        Queue = queue;
        _selection = selection;
        _store = store;
        _reader = reader;

        // A continuation has the ends, a negative separator, and the next offsets.
        long[] given = [.. until ?? ends];
        long[] givenNext = [.. given.SkipWhile(static offset => offset >= 0).Skip(1)];
        Ends = [.. ends.Zip(given.TakeWhile(static offset => offset >= 0), Math.Min)];
        _next = [.. Ends.Select((end, number) => Math.Clamp(givenNext.ElementAtOrDefault(number), 0, end))];
    }

    public LetterQueue Queue { get; }

    public long[] Ends { get; }

    /// <summary>What the next request must send, or null if the scan has finished.</summary>
    public long[]? Continuation => _next.SequenceEqual(Ends) ? null : [.. Ends, -1, .. _next];

    /// <summary>Skips the remaining letters.</summary>
    public void Stop() => Ends.CopyTo(_next, 0);

    /// <summary>Passes each page to <paramref name="visit"/>, until the first error or the end of this step.</summary>
    public async Task<BrokerError?> RunAsync(Func<LetterPage, Task<BrokerError?>> visit, TimeProvider time)
    {
        long began = time.GetTimestamp();
        for (int number = 0; number < Ends.Length; number++)
        {
            if (!Advance(number, closed: null))
            {
                continue;
            }

            Result<ClosedLetters> closed = await _store.ReadAsync(Queue, Queue.Letters.PartitionId(number));
            if (closed.Error is not null)
            {
                return closed.Error;
            }

            while (Advance(number, closed.Value))
            {
                if (await VisitNextAsync(number, closed.Value, visit) is { } error)
                {
                    return error;
                }

                if (time.GetElapsedTime(began) >= StepTime)
                {
                    return null;
                }
            }
        }

        return null;
    }

    /// <summary>Skips the offsets that cannot match. Returns false at the partition's end.</summary>
    private bool Advance(int number, ClosedLetters? closed)
    {
        Offset end = new(Ends[number]);
        Offset at = new(_next[number]);
        at = _selection.SkipFrom(number, closed?.SkipFrom(at) ?? at) ?? end;
        _next[number] = Offset.Min(at, end).Value;
        return at < end;
    }

    private async Task<BrokerError?> VisitNextAsync(int number, ClosedLetters closed, Func<LetterPage, Task<BrokerError?>> visit)
    {
        PartitionId partition = Queue.Letters.PartitionId(number);
        Offset at = new(_next[number]);
        PartitionRead read = await _reader.ReadAsync(partition, at);
        if (RecordMover.EndOf(read, at) is not { } readEnd)
        {
            return BrokerError.Unavailable(read.Reason ?? $"offset {at} of {Queue.Letters.Name}/{number} is not readable yet");
        }

        OffsetRange scanned = new(at, Offset.Min(readEnd, new Offset(Ends[number])));
        List<OpenLetter> open = [];
        foreach (Entry record in read.Entries.Where(record => record.Offset < scanned.To))
        {
            if (Queue.Parse(record) is { } parsed && !closed.Contains(record.Offset, parsed.Author))
            {
                open.Add(new OpenLetter(record, parsed));
            }
        }

        _next[number] = scanned.To.Value;
        return await visit(new LetterPage(partition, scanned, open, open.FindAll(letter => _selection.Matches(number, letter)), closed));
    }
}
