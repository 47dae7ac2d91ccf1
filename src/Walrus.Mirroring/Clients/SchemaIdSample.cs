using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace Walrus.Mirroring.Clients;

/// <summary>Remembers the schema IDs at the start of the values that this process has read. Thread-safe.</summary>
internal sealed class SchemaIdSample
{
    /// <summary>Binary values can look like any number of IDs.</summary>
    private const int IdsPerTopicMax = 64;

    private readonly ConcurrentDictionary<string, int[]> _ids = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _hasPlainValues = new(StringComparer.Ordinal);

    public bool HasOnlyIds(string topic) => Of(topic) is not [] && !_hasPlainValues.ContainsKey(topic);

    public int[] Of(string topic) => _ids.GetValueOrDefault(topic, []);

    public void Add(IEnumerable<SourceRead> reads)
    {
        foreach (var read in reads)
        {
            var topic = read.Partition.Topic;
            var known = Of(topic);
            var hasPlainValues = false;
            foreach (var (record, _) in read.Records)
            {
                if (record.Value is not { Span: [0, _, _, _, _, ..] value })
                {
                    hasPlainValues |= record.Value is not null;
                    continue;
                }

                var id = BinaryPrimitives.ReadInt32BigEndian(value[1..]);
                if (id > 0 && known.Length < IdsPerTopicMax && !known.Contains(id))
                {
                    known = [.. known, id];
                    _ids[topic] = known;
                }
            }

            if (hasPlainValues)
            {
                _hasPlainValues[topic] = true;
            }
        }
    }
}
