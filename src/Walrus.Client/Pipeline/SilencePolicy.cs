namespace Walrus.Client;

/// <summary>What is known about a connection at a tick, if it awaits a response and has made no progress since the previous tick.</summary>
internal readonly record struct SilenceFacts
{
    /// <summary>The node has not reacted to the latest probe.</summary>
    public bool IsProbePending { get; init; }

    /// <summary>TCP gets no reaction on this very connection. Behind a load balancer, a probe can reach another node meanwhile.</summary>
    public bool IsHostSilent { get; init; }

    /// <summary>The TCP handshake or the greeting is incomplete. No request was sent, so nothing is lost by leaving early.</summary>
    public bool IsConnecting { get; init; }

    /// <summary>Another connection has recently left this endpoint.</summary>
    public bool IsReportedSilent { get; init; }

    /// <summary>The search has found a node that responds.</summary>
    public bool HasReplacement { get; init; }
}

/// <summary>What to do at a tick. A search continues only while <c>Searches</c> is true.</summary>
internal readonly record struct SilenceDecision(bool StartsProbe, bool Searches, bool Leaves);

/// <summary>Decides when a connection that has stopped making progress leaves its node. Create one for each such period.</summary>
/// <remarks>
/// It counts ticks instead of elapsed time, so a pause of this process counts as one tick.
/// <code>
/// tick   0          3        7        8                    9
///        progress   probe    search   replacement found    leave
/// </code>
/// </remarks>
internal sealed class SilencePolicy
{
    /// <summary>The ticks in <see cref="WalrusClientOptions.SilenceTimeout"/>. The last progress precedes tick 0 by up to one.</summary>
    public const int TicksPerTimeout = 10;

    /// <summary>The longest long poll that causes no probe.</summary>
    public const int LongPollTicks = FirstProbeTick - 1;

    /// <summary>How long a DNS lookup may take before the other servers are probed.</summary>
    public const int LookupOverdueTicks = 2;

    private const int FirstProbeTick = 3;
    private const int ProbeIntervalTicks = 2;
    private const int ProbeOverdueTicks = 4;
    private const int HandshakeOverdueTicks = 2;

    private int _tick;
    private int? _probedAt;
    private bool _hadReplacement;

    public SilenceDecision Tick(SilenceFacts facts)
    {
        _tick++;
        if (facts.IsConnecting)
        {
            bool isLate = _tick >= HandshakeOverdueTicks;
            return new SilenceDecision(StartsProbe: false, Searches: isLate, Leaves: isLate && facts.HasReplacement);
        }

        bool startsProbe = !facts.IsProbePending && IsProbeDue(facts);
        if (startsProbe)
        {
            _probedAt = _tick;
        }

        bool isProbeOverdue = facts.IsProbePending && _tick - _probedAt >= ProbeOverdueTicks;
        bool isHostOverdue = facts.IsHostSilent && _tick >= FirstProbeTick + ProbeOverdueTicks;
        bool isKnownSilent = facts.IsReportedSilent && (startsProbe || facts.IsProbePending);
        bool searches = isProbeOverdue || isHostOverdue || isKnownSilent;

        // The replacement may be the same node, at the end of a pause. One more tick lets its other responses arrive.
        bool hasReplacement = searches && facts.HasReplacement;
        bool leaves = hasReplacement && (_hadReplacement || facts.IsReportedSilent);
        _hadReplacement = hasReplacement;
        return new SilenceDecision(startsProbe, searches, leaves);
    }

    private bool IsProbeDue(SilenceFacts facts)
    {
        if (_probedAt is { } probedAt)
        {
            return _tick - probedAt >= ProbeIntervalTicks;
        }

        return facts.IsReportedSilent || _tick >= FirstProbeTick;
    }
}
