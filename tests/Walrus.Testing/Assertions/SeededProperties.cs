using FsCheck;
using FsCheck.Fluent;

namespace Walrus.Testing.Assertions;

/// <summary>Checks FsCheck properties. Each test project compiles this file, because only those reference FsCheck.</summary>
internal static class SeededProperties
{
    /// <summary>
    /// <c>make test</c> draws the same cases every time, so it fails only after a change. <c>make test-all</c> draws new ones, and a
    /// failure prints its seed.
    /// </summary>
    public static void ShouldHold(this Property property, int cases = 100)
    {
        Config config = Config.QuickThrowOnFailure.WithMaxTest(cases);
        property.Check(
            Environment.GetEnvironmentVariable("WALRUS_RUN") == "all" ? config : config.WithReplay(20_261_225, 0x9E3779B97F4A7C15));
    }
}
