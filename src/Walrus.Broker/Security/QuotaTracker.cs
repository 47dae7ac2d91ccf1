using System.Collections.Concurrent;
using Walrus.Security;

namespace Walrus.Broker.Security;

internal enum QuotaKind
{
    /// <summary>Bytes of requests that append records.</summary>
    Produce,

    /// <summary>Bytes of responses that carry records.</summary>
    Fetch,
}

/// <summary>Tracks each user's byte rates over all its connections to this node. Produce and fetch rates are tracked separately.</summary>
internal sealed class QuotaTracker(Func<AccessTable> access, TimeProvider time)
{
    /// <summary>Maximum single throttle delay. Longer delays are split so that the connection does not appear dead.</summary>
    private static readonly TimeSpan RateWaitMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(string User, QuotaKind Kind), ByteRateQuota> _rates = new();
    private readonly long _began = time.GetTimestamp();

    /// <summary>Bytes per second, or null if the user has no such quota.</summary>
    public long? QuotaOf(ClientSession session, QuotaKind kind) =>
        session.User is { } name && access().Users.TryGetValue(name, out User? user)
            ? kind == QuotaKind.Produce ? user.SentBytesMax : user.ReceivedBytesMax
            : null;

    /// <summary>Counts bytes. Returns the throttle time: how long the user's next request of this kind must wait.</summary>
    public TimeSpan Record(ClientSession session, QuotaKind kind, long bytes)
    {
        if (session.User is not { } user || QuotaOf(session, kind) is not { } quota)
        {
            return TimeSpan.Zero;
        }

        ByteRateQuota rate = _rates.GetOrAdd((user, kind), static _ => new ByteRateQuota());
        lock (rate)
        {
            // The clock is advanced by one second, so that a full one-second burst is available right after startup.
            return rate.Take(bytes, quota, time.GetElapsedTime(_began) + TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Waits until the user is within its quota. Cancellation ends the wait without an exception.</summary>
    public async ValueTask WaitAsync(ClientSession session, QuotaKind kind, CancellationToken cancellationToken)
    {
        while (Record(session, kind, 0) is var throttle && throttle > TimeSpan.Zero && !cancellationToken.IsCancellationRequested)
        {
            // Wait in short steps, to notice if the quota is removed. Add 1 ms because timers round down, and a zero delay would spin.
            TimeSpan step = throttle < RateWaitMax ? throttle + TimeSpan.FromMilliseconds(1) : RateWaitMax;
            await Task.Delay(step, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }
}
