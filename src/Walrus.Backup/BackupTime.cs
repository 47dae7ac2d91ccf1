using System.Globalization;

namespace Walrus.Backup;

internal static class BackupTime
{
    /// <summary>Formats the time of a backup as <c>--at</c> accepts it.</summary>
    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
