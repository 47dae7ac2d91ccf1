namespace Walrus.Testing.Disks;

/// <summary>
/// Decides which unflushed data survives a power failure. Each crash first draws a survival rate, from none to all. With one fixed rate, a
/// long write would never survive whole, or lose just one sector.
/// </summary>
internal sealed class CrashDice
{
    private static readonly double[] Moods = [0, 0.05, 0.5, 0.95, 1];

    private readonly Random? _random;
    private readonly double _keep;

    /// <summary>Without a generator, all unflushed data is lost.</summary>
    public CrashDice(Random? random)
    {
        _random = random;
        _keep = random is null ? 0 : Moods[random.Next(Moods.Length)];
    }

    /// <summary>Whether a directory operation survives.</summary>
    public bool Keep() => _random is not null && _random.NextDouble() < _keep;

    /// <summary>
    /// Selects the state that survives: the <paramref name="newest"/>, the <paramref name="durable"/>, or one in between.
    /// </summary>
    public T Choose<T>(T durable, IReadOnlyList<T>? superseded, T newest)
    {
        if (Keep())
        {
            return newest;
        }

        int between = superseded?.Count ?? 0;
        int at = _random is null || _keep == 0 || between == 0 ? between : _random.Next(between + 1);
        return at == between ? durable : superseded![at];
    }
}
