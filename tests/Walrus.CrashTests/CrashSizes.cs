using System.Globalization;

namespace Walrus.CrashTests;

/// <summary>How much the tests do; environment variables change it, and <c>make test-all</c> raises it.</summary>
internal static class CrashSizes
{
    /// <summary>
    /// <c>WALRUS_CRASH_KILLS</c>: kills in each kill -9 test of the node, of which there is one for each of the three fsync schedules.
    /// </summary>
    public static int Kills => Number("WALRUS_CRASH_KILLS", 3);

    /// <summary><c>WALRUS_CRASH_IMPORT_KILLS</c>: kills during an import.</summary>
    public static int ImportKills => Number("WALRUS_CRASH_IMPORT_KILLS", 3);

    /// <summary><c>WALRUS_CRASH_LINES</c>: lines of the text file.</summary>
    public static int Lines => Number("WALRUS_CRASH_LINES", 200_000);

    private static int Number(string variable, int fallback) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture)
            : fallback;
}
