namespace Walrus.Testing.Assertions;

internal static class Skip
{
    /// <summary>Skips the test if <paramref name="missing"/> names something that the machine lacks.</summary>
    public static void IfMissing(string? missing) => Assert.SkipWhen(missing is not null, missing ?? "");
}
