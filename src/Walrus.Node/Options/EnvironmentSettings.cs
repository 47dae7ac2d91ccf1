using System.Globalization;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using Walrus.Broker.Configuration;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Node.Options;

/// <summary>
/// Applies the environment variables that have no corresponding flag. An invalid value only logs a warning, so that a stale variable in a
/// systemd unit file cannot prevent startup.
/// </summary>
internal static class EnvironmentSettings
{
    /// <summary>Minimum rollover check interval.</summary>
    public static readonly TimeSpan MonitorIntervalMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Maximum rollover check interval.</summary>
    public static readonly TimeSpan MonitorIntervalMax = TimeSpan.FromDays(30);

    private const string LogLevelPrefix = "Logging__LogLevel__";

    public static NodeOptions Apply(NodeOptions options, IReadOnlyDictionary<string, string> environment)
    {
        List<string> warnings = [.. options.Warnings];
        long? segmentEntries = Number(environment, "WALRUS_MAX_SEGMENT_ENTRIES", 1, Offset.NumberMax, warnings);
        long? monitorCheck = Number(
            environment,
            "WALRUS_MONITOR_CHECK_MS",
            (long)MonitorIntervalMin.TotalMilliseconds,
            (long)MonitorIntervalMax.TotalMilliseconds,
            warnings);
        options = options with
        {
            SegmentEntriesMax = segmentEntries ?? TopicConfiguration.SegmentEntriesDefault,
            IsSegmentEntriesSet = segmentEntries is not null,
            MonitorInterval = monitorCheck is { } milliseconds
                ? TimeSpan.FromMilliseconds(milliseconds)
                : NodeOptions.MonitorIntervalDefault,
            InstanceKey = Text(environment, "WALRUS_INSTANCE_KEY"),
            MayUseIoUring = !DisablesIoUring(environment, warnings),
            PackCompression = Compression(environment, warnings),
            LogLevels = Levels(environment, warnings),
            AddOtlpExporter = ExportsOtlp(environment) ? static metrics => metrics.AddOtlpExporter() : null,
        };
        return options with { Warnings = warnings };
    }

    /// <summary>True if an endpoint is set. The exporter reads the <c>OTEL_*</c> variables itself.</summary>
    private static bool ExportsOtlp(IReadOnlyDictionary<string, string> environment) =>
        environment.Any(static pair => pair.Key.StartsWith("OTEL_EXPORTER_OTLP_", StringComparison.Ordinal)
            && pair.Key.EndsWith("ENDPOINT", StringComparison.Ordinal)
            && pair.Value.Length > 0)
        && !IsSet(environment, "OTEL_SDK_DISABLED");

    private static LogLevels Levels(IReadOnlyDictionary<string, string> environment, List<string> warnings)
    {
        LogLevels levels = LogLevels.Default;
        if (Text(environment, "RUST_LOG") is { } rustLog)
        {
            levels = RustLog.Apply(levels, rustLog, warnings);
        }

        // The .NET logging variables take precedence over RUST_LOG.
        foreach ((string key, string value) in environment.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (!key.StartsWith(LogLevelPrefix, StringComparison.OrdinalIgnoreCase) || key.Length == LogLevelPrefix.Length)
            {
                continue;
            }

            string category = key[LogLevelPrefix.Length..];
            if (!Enum.TryParse(value, ignoreCase: true, out LogLevel level) || !Enum.IsDefined(level))
            {
                warnings.Add($"{key}: '{value}' is not a log level and is ignored.");
                continue;
            }

            levels = category.Equals("Default", StringComparison.OrdinalIgnoreCase)
                ? levels with { Minimum = level }
                : levels with { Rules = [.. levels.Rules, (category, level)] };
        }

        return IsSet(environment, "WALRUS_QUIET") ? levels with { Rules = [.. levels.Rules, ("Walrus.Storage", LogLevel.None)] } : levels;
    }

    private static PackCompression Compression(IReadOnlyDictionary<string, string> environment, List<string> warnings)
    {
        const string Name = "WALRUS_PACK_COMPRESSION";
        PackCompression compression = PackCompression.None;
        if (Text(environment, Name) is { } text && !PackCompression.TryParse(text, out compression))
        {
            warnings.Add($"{Name}: '{text}' is not {StorageFlags.PackCompressionRule}; using {compression}.");
        }

        return compression;
    }

    /// <summary>
    /// Parses an integer variable, or returns null if it is unset. An invalid value also returns null, and a value below the minimum
    /// returns the minimum; both add a warning.
    /// </summary>
    private static long? Number(IReadOnlyDictionary<string, string> environment, string name, long min, long max, List<string> warnings)
    {
        if (Text(environment, name) is not { } text)
        {
            return null;
        }

        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number <= max)
        {
            if (number < min)
            {
                warnings.Add($"{name}: {number} is too low; using {min}.");
            }

            return Math.Max(number, min);
        }

        warnings.Add($"{name}: '{text}' is not a whole number from {min} to {max} and is ignored.");
        return null;
    }

    /// <summary>
    /// Whether <c>WALRUS_DISABLE_IO_URING</c> is set to anything but 0 or false. An unrecognized value also adds a warning.
    /// </summary>
    private static bool DisablesIoUring(IReadOnlyDictionary<string, string> environment, List<string> warnings)
    {
        const string Name = "WALRUS_DISABLE_IO_URING";
        if (Text(environment, Name) is { } text && text.ToLowerInvariant() is not ("0" or "1" or "true" or "false"))
        {
            warnings.Add($"{Name}: '{text}' is not 0 or 1, and is treated as 1, which disables io_uring.");
        }

        return IsSet(environment, Name);
    }

    private static bool IsSet(IReadOnlyDictionary<string, string> environment, string name) =>
        Text(environment, name)?.ToLowerInvariant() is not (null or "0" or "false");

    private static string? Text(IReadOnlyDictionary<string, string> environment, string name) =>
        environment.TryGetValue(name, out string? text) && !string.IsNullOrWhiteSpace(text) ? text.Trim() : null;
}
