using FsCheck;
using FsCheck.Fluent;

namespace Walrus.Testing.Assertions;

/// <summary>Checks FsCheck properties. Each test project compiles this file, because only those reference FsCheck.</summary>
internal static class SeededProperties
{
    /// <summary>
    /// Draws the same cases every time, so it fails only after a change. <c>WALRUS_NEW_CASES=1</c> draws new ones, and a failure prints
    /// their seed.
    /// </summary>
    public static void ShouldHold(this Property property, int cases = 100)
    {
        Config config = Config.QuickThrowOnFailure.WithQuietOnSuccess(true).WithMaxTest(cases);
        bool drawsNewCases = Environment.GetEnvironmentVariable("WALRUS_NEW_CASES") == "1";
        property.Check(drawsNewCases ? config : config.WithReplay(20_261_225, 0x9E3779B97F4A7C15));
    }
}
