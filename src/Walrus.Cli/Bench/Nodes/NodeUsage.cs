namespace Walrus.Cli.Bench.Nodes;

/// <summary>A node's CPU time and peak sampled memory during the measurement. Values that it did not report are null.</summary>
internal sealed record NodeUsage(
    string Address, TimeSpan? Processor, double? PeakAnonymousBytes, double? PeakResidentBytes, string? Problem);
