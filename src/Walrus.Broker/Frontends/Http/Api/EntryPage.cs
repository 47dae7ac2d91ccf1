using Walrus.Broker.Services;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>
/// Collects the records of one page, and reserves their memory before it formats them. The page ends early if no more memory is free.
/// </summary>
internal sealed class EntryPage(HttpMemory memory, int limit, int valueBytes)
{
    /// <summary>The most bytes of each record's value that a caller can request when the HTTP API lists records.</summary>
    public const int PageValueBytesMax = 16 * 1024 * 1024;

    /// <summary>A page of this size takes no further record, even if memory is free.</summary>
    private const long BytesMax = 2L * PageValueBytesMax;

    private readonly List<ApiEntry> _entries = [];
    private long _bytes;
    private long _readBytes;

    public IReadOnlyList<ApiEntry> Entries => _entries;

    /// <summary>The reservation that a rejected record would have needed. Zero if no record was rejected.</summary>
    public long MissingBytes { get; private set; }

    public bool IsFull => _entries.Count == limit || _bytes >= BytesMax || MissingBytes > 0;

    /// <summary>Counts the records of the latest read. A read returns a whole batch, however large it is.</summary>
    public void Hold(IReadOnlyList<Entry> read)
    {
        const int EntryOverheadBytes = 100;
        _readBytes = read.Sum(static entry => (long)EntryOverheadBytes + (entry.Key?.Length ?? 0) + entry.Value.Length
            + entry.Headers.Sum(static header => (long)EntryOverheadBytes + (2 * header.Name.Length) + (header.Value?.Length ?? 0)));
        if (!memory.TryReserve(_bytes + _readBytes))
        {
            memory.Charge(_bytes + _readBytes);
        }
    }

    /// <summary>Adds a record. Returns false if its memory is not free.</summary>
    public bool TryAdd(Entry entry, int segment, DecodedEntry decoded)
    {
        long bytes = _bytes + EntryFormatter.MemoryOf(entry, valueBytes, decoded);
        if (!memory.TryReserve(bytes + _readBytes))
        {
            MissingBytes = bytes + _readBytes;
            return false;
        }

        _bytes = bytes;
        _entries.Add(EntryFormatter.Of(entry, segment, valueBytes, decoded));
        return true;
    }
}
