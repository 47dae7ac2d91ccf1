using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Reads this node's sealed copies against their checksums, all of them again and again, no faster than it is allowed to. What is damaged is condemned
/// (<see cref="ISealedCopies.MarkDamaged"/>); <see cref="GapFiller"/> replaces it.
/// </summary>
/// <param name="node">The node that holds the copies.</param>
/// <param name="copies">The copies.</param>
/// <param name="options">How fast, and how often.</param>
/// <param name="time">The clock.</param>
/// <param name="chance">Where rounds begin; used by one thread at a time.</param>
/// <param name="loggers">Where logs go.</param>
internal sealed partial class Scrubber(NodeId node, ISealedCopies copies, ScrubOptions options, TimeProvider time, Random chance, ILoggerFactory loggers) : IDisposable
{
    private readonly ILogger _log = loggers.CreateLogger<Scrubber>();
    private readonly ScrubPlan _plan = new(options.Every);
    private readonly RepairPace _pace = new(Math.Max(1, options.BytesPerSecond), time);
    private readonly Counters _counted = new(Meters.Of(ScrubMeter.Name, node));

    /// <summary>Scrubs until the token is cancelled; ends at once when scrubbing is off.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="Exception">A defect; logged.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => ScrubAllAsync(cancellationToken).ReportingDefectsAsync(LogDied, cancellationToken);

    /// <summary>Releases its instruments. After <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _counted.Meter.Dispose();

    /// <summary>Takes one copy after another; a round begins when it is due and there is something to scrub.</summary>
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
            else if (wait == TimeSpan.Zero && copies.Sealed is { Count: > 0 } round)
            {
                _plan.Begin(round, chance.NextDouble(), time.GetElapsedTime(start));
            }
            else
            {
                wait = wait > TimeSpan.Zero ? wait : options.Every;
                await Task.Delay(wait < Limits.ScrubPauseMax ? wait : Limits.ScrubPauseMax, time, cancellationToken);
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
                SealedPiece piece = copies.Check(segment, last?.Next, Limits.ScrubPieceBytes);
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
            LogNotReadable(segment, failure.Message); // The disk, or a library that is missing: nothing that another copy would heal.
        }
    }

    [LoggerMessage(2240, LogLevel.Debug, "All sealed copies were verified against their checksums")]
    private partial void LogRound();

    [LoggerMessage(2241, LogLevel.Warning, "The copy of segment {Segment} could not be scrubbed: {Reason}")]
    private partial void LogNotReadable(SegmentId segment, string reason);

    [LoggerMessage(2242, LogLevel.Critical, "Scrubbing ended")]
    private partial void LogDied(Exception cause);

    private sealed record Counters(Meter Meter)
    {
        public Counter<long> Bytes { get; } = Meter.CreateCounter<long>("walrus.scrub.bytes", "By", "Bytes of sealed copies that were verified against their checksums.");

        public Counter<long> Rounds { get; } = Meter.CreateCounter<long>("walrus.scrub.rounds", "{round}", "Completed scrub rounds over all sealed copies.");
    }
}

/// <summary>How a node scrubs.</summary>
/// <param name="BytesPerSecond">Bytes that it reads a second, at most; 0 turns scrubbing off.</param>
/// <param name="Every">Time from the beginning of one round to that of the next; one that takes longer is followed by the next at once.</param>
public sealed record ScrubOptions(long BytesPerSecond, TimeSpan Every)
{
    /// <summary>What a node does unless it is told otherwise.</summary>
    public static ScrubOptions Default { get; } = new(Limits.ScrubBytesPerSecondDefault, Limits.ScrubEveryDefault);

    /// <summary>False when scrubbing is off.</summary>
    public bool IsOn => BytesPerSecond > 0;
}
