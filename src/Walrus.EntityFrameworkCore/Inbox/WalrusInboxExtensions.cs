using Microsoft.EntityFrameworkCore;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Inbox;

namespace Walrus.EntityFrameworkCore;

/// <summary>Adds an inbox to a hosted queue.</summary>
public static class WalrusInboxExtensions
{
    /// <summary>
    /// Runs the queue's handlers in a transaction of their scope's context, which also stores the record's ID. The inbox saves and commits
    /// when a handler succeeds. It accepts a repeated record without calling the handler.
    /// </summary>
    /// <typeparam name="TContext">A scoped or pooled context whose model has <c>AddWalrusTables</c>.</typeparam>
    /// <param name="queue">The options of <c>AddQueueHandler</c>.</param>
    /// <param name="retention">How long an ID is kept, from 1 second to 10 years. Default: 7 days.</param>
    public static QueueOptions UseInbox<TContext>(this QueueOptions queue, TimeSpan? retention = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(queue);
        TimeSpan kept = retention ?? TimeSpan.FromDays(7);
        ArgumentOutOfRangeException.ThrowIfLessThan(kept, TimeSpan.FromSeconds(1), nameof(retention));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(kept, TimeSpan.FromDays(3_653), nameof(retention));
        queue.CreateInbox = services => new QueueInbox(services, typeof(TContext), kept, queue.OrderByKey);
        return queue;
    }
}
