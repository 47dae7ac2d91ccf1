using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Which of a queue's letters in one partition have been retried or discarded. Below format level 5, a retry stored only how far it
/// had come, in cursors. No I/O; not thread-safe.
/// </summary>
/// <param name="closed">The closed offsets. They can include records that are not letters of this queue.</param>
/// <param name="broker">The cursor for the letters of Walrus brokers.</param>
/// <param name="others">The cursor for all other letters. Older releases advance the first past those without republishing them.</param>
/// <param name="returned">The position of <see cref="HostedLetters.RetryGroup"/>.</param>
internal sealed class ClosedLetters(AckedOffsets closed, Offset broker, Offset others, Offset returned)
{
    /// <summary>Returns the first offset at or after <paramref name="at"/> that can hold an open letter.</summary>
    public Offset SkipFrom(Offset at) => closed.SkipFrom(Offset.Max(at, Offset.Min(broker, others)));

    public bool Contains(Offset at, LetterAuthor author) => at < CursorOf(author) || closed.Contains(at);

    /// <summary>Returns the open parts of consecutive letters.</summary>
    public IEnumerable<OffsetRange> OpenIn(OffsetRange letters, LetterAuthor author) =>
        closed.GapsIn(letters with { From = Offset.Min(letters.To, Offset.Max(letters.From, CursorOf(author))) });

    /// <summary>
    /// Closes letters, and returns the ranges to store. Each range extends over the neighbouring records that are not open letters, so that
    /// the letters of other queues do not fragment the state.
    /// </summary>
    /// <param name="scanned">Offsets whose open letters are all in <paramref name="open"/>.</param>
    /// <param name="open">Ascending.</param>
    /// <param name="closing">Some of <paramref name="open"/>.</param>
    public List<OffsetRange> Close(OffsetRange scanned, IEnumerable<Offset> open, IReadOnlySet<Offset> closing)
    {
        List<OffsetRange> ranges = [];
        Offset from = scanned.From;
        bool isWorthStoring = from == Offset.Zero || closed.Contains(from + -1);
        foreach (Offset at in open.Append(scanned.To))
        {
            if (closing.Contains(at))
            {
                isWorthStoring = true;
                continue;
            }

            if (isWorthStoring && closed.SkipFrom(from) < at)
            {
                ranges.Add(new OffsetRange(from, at));
            }

            from = at.Next;
            isWorthStoring = false;
        }

        ranges.ForEach(closed.Add);
        return ranges;
    }

    private Offset CursorOf(LetterAuthor author) => author switch
    {
        LetterAuthor.Broker => broker,
        LetterAuthor.Kafka => others,
        _ => Offset.Max(others, returned),
    };
}
