using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Periodically verifies the checksums of this node's replicas, at a limited rate. Marks corrupt replicas, which
/// <see cref="GapFiller"/> then replaces.
/// </summary>
internal sealed partial class Scrubber(
    NodeMeters meters, ISealedReplicas copies, ScrubOptions options, TimeProvider time, Random chance, ILoggerFactory loggers)
    : IDisposable
{
    /// <summary>Size of each scrub read.</summary>
    public const int ScrubPieceBytes = 256 * 1024;

    /// <summary>Maximum interval between checks for data to scrub.</summary>
    public static readonly TimeSpan ScrubPauseMax = TimeSpan.FromMinutes(1);

    private readonly ILogger _log = loggers.CreateLogger<Scrubber>();
    private readonly ScrubPlan _plan = new(options.Every);
    private readonly RepairThrottle _pace = new(Math.Max(1, options.BytesPerSecond), time);
    private readonly Counters _counted = new(meters.Create(ScrubMeter.Name));

    /// <summary>Scrubs until cancelled, or returns immediately if disabled. Unexpected exceptions are logged and rethrown.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        ScrubAllAsync(cancellationToken).ReportingDefectsAsync(LogDied, cancellationToken);

    /// <summary>Releases the metrics. Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _counted.Meter.Dispose();

    /// <summary>Scrubs replicas one at a time, and starts a new round when one is due.</summary>
    private async Task ScrubAllAsync(CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        while (options.IsOn)
        {
            TimeSpan wait = _plan.Wait(time.GetElapsedTime(start));
            if (_plan.Next() is { } segment)
            {
                await ScrubAsync(segment, cancellationToken);
                if (_plan.IsRoundOver)
                {
                    _counted.Rounds.Add(1);
                    LogRound();
                }
            }
            else if (wait == TimeSpan.Zero && copies.ToScrub is { Count: > 0 } round)
            {
                _plan.Begin(round, chance.NextDouble(), time.GetElapsedTime(start));
            }
            else
            {
                wait = wait > TimeSpan.Zero ? wait : options.Every;
                await Task.Delay(wait < ScrubPauseMax ? wait : ScrubPauseMax, time, cancellationToken);
            }
        }
    }

    private async Task ScrubAsync(SegmentId segment, CancellationToken cancellationToken)
    {
        try
        {
            SealedPiece? last = null;
            while (last is not { IsLast: true })
            {
                SealedPiece piece = copies.Check(segment, last?.Next, ScrubPieceBytes);
                _counted.Bytes.Add(piece.Bytes);
                await _pace.WaitAsync(piece.Bytes, cancellationToken);
                last = piece;
            }
        }
        catch (StoreCorruptException damage)
        {
            copies.MarkDamaged(segment, damage);
        }
        catch (StorageException failure)
        {
            LogNotReadable(segment, failure.Message); // Not corruption, so replacing the replica would not help.
        }
    }

    [LoggerMessage(2240, LogLevel.Debug, "All replicas were verified against their checksums")]
    private partial void LogRound();

    [LoggerMessage(2241, LogLevel.Warning, "The replica of segment {Segment} could not be scrubbed: {Reason}")]
    private partial void LogNotReadable(SegmentId segment, string reason);

    [LoggerMessage(2242, LogLevel.Critical, "Scrubbing stopped because of an unexpected exception")]
    private partial void LogDied(Exception cause);

    private sealed record Counters(Meter Meter)
    {
        public Counter<long> Bytes { get; } =
            Meter.CreateCounter<long>("walrus.scrub.bytes", "By", "Bytes of replicas that were verified against their checksums.");

        public Counter<long> Rounds { get; } =
            Meter.CreateCounter<long>("walrus.scrub.rounds", "{round}", "Completed scrub rounds over all replicas.");
    }
}

/// <summary>Settings for background checksum verification.</summary>
/// <param name="BytesPerSecond">The read rate limit. 0 disables scrubbing.</param>
/// <param name="Every">The minimum time between the starts of two rounds.</param>
public sealed record ScrubOptions(long BytesPerSecond, TimeSpan Every)
{
    /// <summary>
    /// Default rate at which a node scrubs (verifies the checksums of) its sealed replicas: about a terabyte in 36 hours.
    /// </summary>
    public const long BytesPerSecondDefault = 8L * 1024 * 1024;

    /// <summary>Default interval between scrub passes.</summary>
    public static readonly TimeSpan EveryDefault = TimeSpan.FromDays(7);

    /// <summary>The default rate and interval.</summary>
    public static ScrubOptions Default { get; } = new(BytesPerSecondDefault, EveryDefault);

    /// <summary>False when scrubbing is off.</summary>
    public bool IsOn => BytesPerSecond > 0;
}
