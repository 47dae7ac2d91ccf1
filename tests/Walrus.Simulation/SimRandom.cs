namespace Walrus.Simulation;

/// <summary>
/// The SplitMix64 generator. Unlike System.Random, it guarantees the same numbers for a seed on every machine and runtime.
/// </summary>
internal sealed class SimRandom(ulong seed)
{
    private ulong _state = seed;

    /// <summary>64 random bits.</summary>
    public ulong Bits()
    {
        _state += 0x9E3779B97F4A7C15;
        ulong mixed = (_state ^ (_state >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }

    /// <summary>0 to <paramref name="below"/> - 1.</summary>
    public int Below(int below) => (int)(Bits() % (ulong)below);

    /// <summary>Returns a number in a range, including both ends.</summary>
    public int Between(int low, int high) => low + Below(high - low + 1);

    /// <summary>True with a probability of <paramref name="perMille"/> in a thousand.</summary>
    public bool Chance(int perMille) => Below(1000) < perMille;

    /// <summary>One of <paramref name="items"/>.</summary>
    public T Pick<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    /// <summary>One of <paramref name="items"/>, with a probability that is proportional to its weight.</summary>
    public T PickWeighted<T>(IReadOnlyList<(T Item, int Weight)> items)
    {
        int drawn = Below(items.Sum(item => item.Weight));
        int at = 0;
        while (drawn >= items[at].Weight)
        {
            drawn -= items[at++].Weight;
        }

        return items[at].Item;
    }
}
