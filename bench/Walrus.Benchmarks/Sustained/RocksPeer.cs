using System.Buffers.Binary;
using RocksDbSharp;

namespace Walrus.Benchmarks.Sustained;

/// <summary>RocksDB as a log: the writer and the entry's number are the key.</summary>
internal sealed class RocksPeer(string directory, int writers, bool flushesEach) : ILogUnderLoad
{
    private readonly RocksDb _store = RocksDb.Open(new DbOptions().SetCreateIfMissing(true), directory);
    private readonly WriteOptions _options = new WriteOptions().SetSync(flushesEach);
    private readonly long[] _next = new long[writers];

    public string Name => "RocksDB";

    public void Append(int writer, ReadOnlySpan<byte> entry)
    {
        Span<byte> key = stackalloc byte[sizeof(int) + sizeof(long)];
        BinaryPrimitives.WriteInt32BigEndian(key, writer);
        BinaryPrimitives.WriteInt64BigEndian(key[sizeof(int)..], _next[writer]++);
        _store.Put(key, entry, cf: null, _options);
    }

    /// <summary>A synchronous write flushes the write-ahead log. Durability does not need the memtable to be written.</summary>
    public void Flush() => _store.Put("end"u8, ""u8, cf: null, new WriteOptions().SetSync(true));

    public void Dispose() => _store.Dispose();
}
