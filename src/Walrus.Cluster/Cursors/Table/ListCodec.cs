using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Lists in records and messages: a count, then the items.</summary>
internal static class ListCodec
{
    private const int ReservedMax = 1024; // Beyond it memory is taken as items come: the count may be a lie.

    public delegate T ReadItem<out T>(ref MetadataReader reader);

    public static void List<T>(this MetadataWriter writer, ImmutableArray<T> items, Action<MetadataWriter, T> write)
    {
        writer.Number(items.Length);
        foreach (T item in items)
        {
            write(writer, item);
        }
    }

    public static ImmutableArray<T> List<T>(this ref MetadataReader reader, int countMax, ReadItem<T> read)
    {
        int count = reader.Count(countMax);
        ImmutableArray<T>.Builder items = ImmutableArray.CreateBuilder<T>(Math.Min(count, ReservedMax));
        while (items.Count < count && !reader.IsBroken)
        {
            items.Add(read(ref reader));
        }

        return items.DrainToImmutable();
    }
}
