namespace Walrus.Testing.Histories;

/// <summary>
/// Decides whether a history is linearizable. Every request must appear to take effect at one moment between its start and its end, on one
/// log and one cursor. The check is pure, and takes O(n log n) in the operations and the records read.
/// </summary>
/// <remarks>
/// <para><b>The model.</b> A partition is a list, and the topic's cursor has a position in each. All times come from one monotonic clock. A
/// precedes B if A ended before B began.
/// <list type="bullet">
/// <item><i>Append</i> adds its record to the end of the list. An acknowledged append takes effect exactly once, during the request, at the
/// reported offset. An append with an unknown outcome takes effect at most once, at any time after its start, because a request can stay in
/// a queue long after its timeout. Only the first read that returned it, or a later record that was acknowledged or read, bounds that time.
/// A failed append never takes effect. Each append has a unique value, so a client adds the attempt's number when it retries. A put of
/// WalrusProducer is one append, whatever it retries internally.</item>
/// <item><i>Read</i> from offset n returns records that are in the list at that moment. If it reports the log end at n, the list then has
/// at most n records. That applies to every node, because docs/internals/failure-model.md guarantees that all clients can read an
/// acknowledged record. A failed read proves nothing.</item>
/// <item><i>Take</i> (GET) returns the record at the cursor, and advances the cursor by one. No record is delivered twice, even after a
/// failure, because the new position is committed before the response (docs/cluster.md). A GET with an unknown outcome may advance the
/// cursor by one at any time after its start, without delivering the record. EMPTY means that the cursor was at the end of the list at some
/// moment during the request.</item>
/// </list></para>
/// <para><b>Why no search is needed.</b> A checker for a register must guess the order of the writes, but here the offsets give that order.
/// It remains to find the times a(p) at which each record was appended, with a(0) &lt;= a(1) &lt;= …. A lower bound is the start of the
/// append, or of a read that reported the log end at or below p. An upper bound is the acknowledgement, or the end of a read that returned
/// the record. Time is dense, so such times exist if and only if no offset's lower bound is later than an upper bound of the same or a
/// higher offset. The highest lower bound at or below p is then a valid a(p). Otherwise the two operations that gave those bounds
/// contradict each other. Reads change no state. One that returned a record takes effect at its end, and one that reported the log end at
/// its start.</para>
/// <para>The same argument applies to the cursor, which passes each offset once, at c(0) &lt;= c(1) &lt;= …, with c(p) >= a(p). Each
/// undelivered offset below the highest delivered one needs its own unknown GET. Assigning the earliest GETs to the lowest offsets gives
/// the lowest bounds, so if that fails, every assignment does. EMPTY needs a moment x during its request at which each record p has a(p) >=
/// x or c(p) &lt;= x. That is impossible exactly if p was definitely in the log before x, and definitely not passed until after x. The
/// impossible moments are intervals whose ends rise with p. The moments of several EMPTYs can be chosen independently. Let n(x) be the
/// number of records that were definitely in the log before x. Because n rises with x, the bounds c(p) &lt;= x for p &lt; n(x), and a(p) >=
/// x for the others, contradict neither the earlier bounds nor each other.</para>
/// <para><b>Several partitions.</b> A GET queries the partitions in turn, so EMPTY needs a separate moment for each. Each partition is
/// checked as above, with all unknown GETs. In total, each skipped record needs its own unknown GET. That holds exactly if, with both
/// sorted by time, each GET began before its record was definitely passed. The check of EMPTY is more lenient than for one partition,
/// because an unknown GET accounts for a record in every partition.</para>
/// <para><b>Consumer groups</b> are checked only for definite violations. See <see cref="GroupCheck"/>.</para>
/// <para><b>Not checked:</b> the order of pipelined requests on one connection, a log that does not start at offset 0, SEEK, and the
/// durability of what was not read.</para>
/// </remarks>
public static class HistoryChecker
{
    /// <summary>The most contradictions that a check reports.</summary>
    public const int ContradictionsMax = 20;

    /// <summary>
    /// Returns the contradictions of the first step that finds any: offsets, completeness, order, and then cursors and groups. A
    /// linearizable history has none.
    /// </summary>
    /// <exception cref="ArgumentException">Two appends sent the same value.</exception>
    public static IReadOnlyList<Contradiction> Check(History history)
    {
        EntryPlaces places = new(history);
        return places.Contradictions is { Count: > 0 } misplaced ? misplaced : Judge(history, places);
    }

    private static Contradiction[] Judge(History history, EntryPlaces places)
    {
        Contradiction[] incomplete = [.. Completeness.Check(history, places).Take(ContradictionsMax)];
        if (incomplete.Length > 0)
        {
            return incomplete;
        }

        AppendTimes[] times = [.. Enumerable.Range(0, history.Partitions).Select(partition => new AppendTimes(history, places, partition))];
        Contradiction[] disordered = [.. times.SelectMany((each, partition) => each.Check(places, partition)).Take(ContradictionsMax)];
        if (disordered.Length > 0)
        {
            return disordered;
        }

        CursorCheck[] cursors = [.. times.Select((each, partition) => new CursorCheck(history, places, each, partition))];
        Contradiction[] moved = [.. cursors.SelectMany(cursor => cursor.Check(places)).Take(ContradictionsMax)];
        return moved.Length > 0
            ? moved
            :
            [
                .. CursorCheck.CheckTogether(cursors)
                .Concat(
                    history.Operations.Select(operation => operation.Group).OfType<string>().Distinct().SelectMany(
                        group => new GroupCheck(history, places, times, group).Check())).Take(ContradictionsMax),
            ];
    }
}
