using Walrus.Testing;

namespace Walrus.CrashTests;

/// <summary>How much the tests do.</summary>
internal static class CrashSizes
{
    /// <summary>
    /// <c>WALRUS_CRASH_KILLS</c>: kills in each kill -9 test of the node, of which there is one for each of the three fsync schedules.
    /// </summary>
    public static int Kills => Sizes.Of("WALRUS_CRASH_KILLS", 3, full: 20);

    /// <summary><c>WALRUS_CRASH_IMPORT_KILLS</c>: kills during an import.</summary>
    public static int ImportKills => Sizes.Of("WALRUS_CRASH_IMPORT_KILLS", 3, full: 6);

    /// <summary><c>WALRUS_CRASH_LINES</c>: lines of the text file.</summary>
    public static int Lines => Sizes.Of("WALRUS_CRASH_LINES", 200_000, full: 1_000_000);
}
