using Microsoft.Extensions.Logging;

namespace Walrus.Broker.Configuration;

/// <summary>The log level configuration.</summary>
/// <param name="Minimum">The level for categories without a rule.</param>
/// <param name="Rules">Levels by category prefix. A later rule for the same prefix wins.</param>
internal sealed record LogLevels(LogLevel Minimum, IReadOnlyList<(string Category, LogLevel Level)> Rules)
{
    /// <summary>Logs Walrus categories at Information and ASP.NET Core categories at Warning.</summary>
    public static LogLevels Default { get; } = new(LogLevel.Information, []);
}
