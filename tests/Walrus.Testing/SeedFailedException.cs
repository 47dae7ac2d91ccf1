namespace Walrus.Testing;

/// <summary>A seeded test failed. The message shows how to repeat that seed.</summary>
public sealed class SeedFailedException(int seed, Exception cause)
    : Exception($"Seed {seed} failed (repeat with {Seeds.Variable}={seed}): {cause?.Message}", cause)
{
    /// <summary>The seed that failed.</summary>
    public int Seed { get; } = seed;
}
