using System.Runtime.InteropServices;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// A partition's finished producers, in one array that is sorted by ID. Flink creates a producer for each subtask and checkpoint, so there
/// can be thousands. They are added and expired in bulk. Not thread-safe.
/// </summary>
internal sealed class FinishedProducers
{
    /// <summary>The array grows by a sixteenth, and shrinks when twice as much is unused.</summary>
    private const int SpareShare = 16;

    private readonly List<FinishedProducer> _sorted = [];

    /// <summary>The producers that are removed, but still in the array until the next bulk change.</summary>
    private HashSet<ProducerId>? _removed;

    public int Count => _sorted.Count - (_removed?.Count ?? 0);

    public long Bytes => (long)_sorted.Capacity * FinishedProducer.Bytes;

    public IEnumerable<FinishedProducer> All => Count == 0 ? [] : _sorted.Where(producer => _removed?.Contains(producer.Id) != true);

    public FinishedProducer? Find(ProducerId id) =>
        CollectionsMarshal.AsSpan(_sorted).BinarySearch(new Key(id)) is var index and >= 0 && _removed?.Contains(id) != true
            ? _sorted[index]
            : null;

    /// <summary>Removes a producer that <see cref="Find"/> has returned.</summary>
    public void Remove(ProducerId id) => (_removed ??= []).Add(id);

    /// <summary>Adds producers that <see cref="Find"/> does not know.</summary>
    public void AddRange(List<FinishedProducer> producers)
    {
        Resize(Count + producers.Count);
        producers.Sort(static (left, right) => left.Id.CompareTo(right.Id));

        // Merge from the end, where most new IDs belong.
        int own = _sorted.Count - 1;
        _sorted.AddRange(producers);
        for (int added = producers.Count - 1; added >= 0;)
        {
            int place = own + added + 1;
            _sorted[place] = own >= 0 && _sorted[own].Id.Value > producers[added].Id.Value ? _sorted[own--] : producers[added--];
        }
    }

    /// <summary>Removes up to <paramref name="count"/> producers that match, longest idle first. Returns how many it has removed.</summary>
    public int RemoveOldest(int count, Func<FinishedProducer, bool> matches)
    {
        ProducerId[] oldest = [.. All.Where(matches).OrderBy(static producer => producer.Seen).Take(count).Select(static old => old.Id)];
        Array.ForEach(oldest, Remove);
        Resize(Count);
        return oldest.Length;
    }

    private void Resize(int count)
    {
        if (_removed is { } removed)
        {
            _ = _sorted.RemoveAll(producer => removed.Contains(producer.Id));
            _removed = null;
        }

        if (_sorted.Capacity < count || _sorted.Capacity > count + (2 * count / SpareShare))
        {
            _sorted.Capacity = count + (count / SpareShare);
        }
    }

    private readonly struct Key(ProducerId id) : IComparable<FinishedProducer>
    {
        public int CompareTo(FinishedProducer other) => id.CompareTo(other.Id);
    }
}
