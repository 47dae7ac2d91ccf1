namespace Walrus.Mirroring;

/// <summary>The clusters and options of one command. <paramref name="Warn"/> must be thread-safe, and should drop repetitions.</summary>
internal sealed record MirrorContext(
    IMirrorSource Source, IMirrorTarget Target, IReadOnlyList<string> Patterns, TimeProvider Time, Action<string> Warn)
{
    /// <summary>Whether to leave a gap for records that the source deleted before they were copied.</summary>
    public bool SkipsLost { get; init; }

    /// <summary>Whether to only check that each partition could continue, without changing the target.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The pause between two comparisons of the clusters.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);
}
