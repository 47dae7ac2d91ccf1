namespace Walrus.Cli.Import;

/// <summary>Computes an import's progress, rate and remaining time.</summary>
internal sealed class ProgressMeter
{
    /// <summary>The rate is averaged over this sliding window.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);

    private readonly Queue<(TimeSpan At, long Lines, long Bytes)> _samples = new();
    private readonly long? _bytesTotal;

    /// <summary>
    /// Creates a meter. When an import is resumed, the lines and bytes imported earlier count toward progress but not toward the rate.
    /// </summary>
    public ProgressMeter(long? bytesTotal, long linesBefore, long bytesBefore)
    {
        _bytesTotal = bytesTotal;
        _samples.Enqueue((TimeSpan.Zero, linesBefore, bytesBefore));
    }

    /// <summary>Returns the import's progress, rate and remaining time, <paramref name="elapsed"/> after its start.</summary>
    public ProgressSnapshot At(TimeSpan elapsed, long lines, long bytes)
    {
        while (_samples.Count > 1 && elapsed - _samples.Peek().At > Window)
        {
            _samples.Dequeue();
        }

        var from = _samples.Peek();
        _samples.Enqueue((elapsed, lines, bytes));
        var seconds = (elapsed - from.At).TotalSeconds;
        var linesPerSecond = seconds > 0 ? (lines - from.Lines) / seconds : 0;
        var bytesPerSecond = seconds > 0 ? (bytes - from.Bytes) / seconds : 0;
        double? done = _bytesTotal switch
        {
            null => null,
            0 => 1,
            { } total => Math.Clamp((double)bytes / total, 0, 1),
        };
        TimeSpan? left = _bytesTotal is { } all && bytesPerSecond > 0
            ? TimeSpan.FromSeconds(Math.Min((all - bytes) / bytesPerSecond, TimeSpan.FromDays(99).TotalSeconds))
            : null;
        return new ProgressSnapshot(lines, bytes, done, linesPerSecond, bytesPerSecond, left);
    }
}

/// <summary>A progress sample. <paramref name="Done"/> ranges from 0 to 1, and is null if the source size is unknown.</summary>
internal readonly record struct ProgressSnapshot(
    long Lines,
    long Bytes,
    double? Done,
    double LinesPerSecond,
    double BytesPerSecond,
    TimeSpan? Left);
