using FsCheck;
using FsCheck.Fluent;

namespace Walrus.Testing.Assertions;

/// <summary>Checks properties. Compiled into every test project, because only those know FsCheck.</summary>
internal static class SeededProperties
{
    /// <summary>
    /// The gate draws the same cases every time, so it fails only for a change. <c>make test-all</c> draws new ones, and a failure prints
    /// its seed.
    /// </summary>
    public static void ShouldHold(this Property property, int cases = 100)
    {
        Config config = Config.QuickThrowOnFailure.WithMaxTest(cases);
        property.Check(
            Environment.GetEnvironmentVariable("WALRUS_RUN") == "all" ? config : config.WithReplay(20_261_225, 0x9E3779B97F4A7C15));
    }
}
