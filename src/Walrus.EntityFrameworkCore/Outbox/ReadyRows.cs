namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Finds the rows to send next. It looks past the backlog of a few keys or topics. Not thread-safe.</summary>
internal sealed class ReadyRows(OutboxTable table, TimeProvider time)
{
    private const int FurtherPagesMax = 8;
    private const int FewKeysMax = 50;

    // A search for other rows can scan the whole table, so it gets only a fifth of the relay's time.
    private const int PauseFactor = 4;

    private long _searchedAt;
    private TimeSpan _pause;

    /// <summary>Starts sends of the oldest rows, and adds them to <paramref name="started"/>. Returns whether more are ready.</summary>
    public async Task<bool> SendAsync(KeySends sends, List<Task> started)
    {
        List<string> exceptTopics = [];
        OutboxPage page = await table.ReadReadyAsync(sends.ListKeys(), exceptTopics);
        started.Add(sends.Start(page.Rows));
        if (!page.IsFull || time.GetElapsedTime(_searchedAt) < _pause)
        {
            return page.IsFull;
        }

        long began = time.GetTimestamp();
        for (int further = 0; further < FurtherPagesMax && page.IsFull && sends.HasRoom; further++)
        {
            // The page's keys are on their way, so the next read leaves them out anyway.
            if (page.Rows.DistinctBy(static row => row.KeyHash).Count() > Math.Min(FewKeysMax, page.Rows.Count / 2))
            {
                exceptTopics.AddRange(page.Rows.Select(static row => row.Topic).Distinct(StringComparer.Ordinal));
            }

            page = await table.ReadReadyAsync(sends.ListKeys(), exceptTopics);
            started.Add(sends.Start(page.Rows));
        }

        _searchedAt = time.GetTimestamp();
        _pause = time.GetElapsedTime(began) * PauseFactor;
        return true;
    }
}
