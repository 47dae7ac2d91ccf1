using System.Collections.Concurrent;
using Walrus.Security;

namespace Walrus.Broker.Access;

/// <summary>
/// What the connections of each user send and are sent, all of a node's together, held to the user's bounds. Users without bounds cost a look-up.
/// </summary>
internal sealed class UserRates(Func<AccessTable> newest, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Rates> _users = new(StringComparer.Ordinal);
    private readonly long _began = time.GetTimestamp();

    /// <summary>
    /// Counts bytes that a client has sent, and those that it was sent meanwhile. Completes when more may be read from it, or <paramref name="isOver"/> says
    /// so.
    /// </summary>
    public ValueTask HoldBackAsync(ClientSession session, long bytes, Func<bool> isOver)
    {
        TimeSpan wait = Count(session, bytes, session.TakeSent());
        return wait == TimeSpan.Zero ? ValueTask.CompletedTask : WaitAsync(session, wait, isOver);
    }

    private async ValueTask WaitAsync(ClientSession session, TimeSpan wait, Func<bool> isOver)
    {
        while (wait > TimeSpan.Zero && !isOver())
        {
            await Task.Delay(wait, time);
            wait = Count(session, 0, 0);
        }
    }

    private TimeSpan Count(ClientSession session, long sent, long received)
    {
        if (session.User is not { } name || newest().Users.GetValueOrDefault(name) is not { } user || (user.SentBytesMax ?? user.ReceivedBytesMax) is null)
        {
            return TimeSpan.Zero;
        }

        Rates rates = _users.GetOrAdd(name, static _ => new Rates());
        TimeSpan now = time.GetElapsedTime(_began) + TimeSpan.FromSeconds(1);
        lock (rates)
        {
            TimeSpan afterSent = user.SentBytesMax is { } sentMax ? rates.Sent.Take(sent, sentMax, now) : TimeSpan.Zero;
            TimeSpan afterReceived = user.ReceivedBytesMax is { } receivedMax ? rates.Received.Take(received, receivedMax, now) : TimeSpan.Zero;
            TimeSpan wait = afterSent > afterReceived ? afterSent : afterReceived;
            return wait < Limits.RateWaitMax ? wait : Limits.RateWaitMax;
        }
    }

    private sealed class Rates
    {
        public RateBound Sent { get; } = new();

        public RateBound Received { get; } = new();
    }
}
