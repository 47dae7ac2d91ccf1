using System.Globalization;
using System.Text;

namespace Walrus.Durable.Outbox;

/// <summary>How entries without an explicit partition are spread over a topic.</summary>
internal readonly record struct Route(int Partitions, Partitioner Partitioner)
{
    public int PartitionOf(StoredEntry entry)
    {
        uint number = entry.Data.Key is { } key ? Partitioners.Hash(Partitioner, key.Span) : entry.Turn;
        return (int)(number % (uint)Partitions);
    }
}

/// <summary>
/// A topic's routes, each with the number of its first entry. An entry must keep its partition across restarts, because another
/// partition's checkpoint could make it look delivered.
/// </summary>
internal sealed class RouteHistory(IReadOnlyList<(long From, Route Route)> routes)
{
    public static RouteHistory Empty { get; } = new([]);

    public Route? Latest => routes.Count == 0 ? null : routes[^1].Route;

    /// <summary>Releases up to 0.3 stored only the partition count, and hashed with <paramref name="original"/>.</summary>
    public static RouteHistory Of(ReadOnlySpan<byte> bytes, Partitioner original)
    {
        return new RouteHistory([.. Encoding.ASCII.GetString(bytes).Split(' ').Select(Parse)]);

        (long, Route) Parse(string text) => text.Split(':') switch
        {
            [var count] => (0, new Route(int.Parse(count, CultureInfo.InvariantCulture), original)),
            [var from, var count, var name] when Partitioners.Find(name) is { } partitioner =>
                (long.Parse(from, CultureInfo.InvariantCulture), new Route(int.Parse(count, CultureInfo.InvariantCulture), partitioner)),
            _ => throw new InvalidDataException("The durable producer's stored topic route is malformed."),
        };
    }

    public Route At(long number) => routes[IndexAt(number)].Route;

    /// <summary>Adds a route, and drops those that no entry from <paramref name="oldest"/> on uses.</summary>
    public RouteHistory With(long from, Route route, long oldest) => new([.. routes.Skip(IndexAt(oldest)), (from, route)]);

    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Join(' ', routes.Select(static one =>
        string.Create(CultureInfo.InvariantCulture, $"{one.From}:{one.Route.Partitions}:{Partitioners.NameOf(one.Route.Partitioner)}"))));

    private int IndexAt(long number)
    {
        int index = routes.Count - 1;
        while (index > 0 && routes[index].From > number)
        {
            index--;
        }

        return index;
    }
}
