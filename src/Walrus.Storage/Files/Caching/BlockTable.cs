namespace Walrus.Storage.Files.Caching;

/// <summary>A block of a file in memory.</summary>
internal sealed class Block
{
    public const int Bytes = 64 * 1024;

    public Block(AlignedBuffer buffer) => (Buffer, Node) = (buffer, new(this));

    public AlignedBuffer Buffer { get; }

    public LinkedListNode<Block> Node { get; }

    public (CachedFile File, int Number) Key { get; set; }

    /// <summary>True while the disk writes into the buffer.</summary>
    public bool IsLoading { get; set; }

    /// <summary>The number of threads that are copying from the buffer.</summary>
    public int Readers { get; set; }

    public TimeSpan LoadedAt { get; set; }
}

/// <summary>
/// The blocks of a <see cref="BlockCache"/> and their eviction order. Blocks that were read are evicted before prefetched ones. A block
/// is never evicted while it is loading or has readers. Does no I/O. Not thread-safe.
/// </summary>
internal sealed class BlockTable(int capacity)
{
    /// <summary>A prefetched block that no reader has used for this long is presumed to be a wrong guess.</summary>
    private static readonly TimeSpan UnreadLifetime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(CachedFile File, int Number), Block> _blocks = [];
    private readonly LinkedList<Block> _unread = [];
    private readonly LinkedList<Block> _read = [];
    private readonly Stack<Block> _free = [];
    private DirectIoMemory? _memory;

    public int Count => _blocks.Count;

    /// <summary>True if a block is loading or has readers.</summary>
    public bool IsInUse => _blocks.Count > _unread.Count + _read.Count;

    public Block? Find(CachedFile file, int number) => _blocks.GetValueOrDefault((file, number));

    /// <summary>
    /// Adds a loading block, or returns null if there is no room. Prefetched blocks get at most three quarters of the capacity, so that
    /// they do not evict each other before they are read.
    /// </summary>
    public Block? TryAdd(CachedFile file, int number, bool isPrefetch, TimeSpan now)
    {
        Block? oldestUnread = _unread.First?.Value;
        bool isStale = now - oldestUnread?.LoadedAt >= UnreadLifetime;
        if (isPrefetch && !isStale && _unread.Count >= capacity * 3 / 4)
        {
            return null;
        }

        Block? block = _blocks.Count < capacity ? Allocate() : isStale ? oldestUnread : _read.First?.Value ?? oldestUnread;
        if (block is null)
        {
            return null;
        }

        if (block.Node.List is { } list)
        {
            list.Remove(block.Node);
            _ = _blocks.Remove(block.Key);
        }

        (block.Key, block.IsLoading) = ((file, number), true);
        _blocks.Add(block.Key, block);
        return block;
    }

    /// <summary>Ends the load of a block, and frees the block if the load failed.</summary>
    public void EndLoad(Block block, bool isLoaded, TimeSpan now)
    {
        (block.IsLoading, block.LoadedAt) = (false, now);
        if (isLoaded)
        {
            _unread.AddLast(block.Node);
        }
        else
        {
            _ = _blocks.Remove(block.Key);
            _free.Push(block);
        }
    }

    /// <summary>Protects a loaded block from eviction until <see cref="Unpin"/>.</summary>
    public static void Pin(Block block)
    {
        block.Readers++;
        block.Node.List?.Remove(block.Node);
    }

    public void Unpin(Block block)
    {
        if (--block.Readers == 0)
        {
            _read.AddLast(block.Node);
        }
    }

    /// <summary>Frees all memory. No block may be in use. The table stays usable.</summary>
    public void Clear()
    {
        Invariant.Holds(!IsInUse, "no block is in use when the block cache is cleared");
        _blocks.Clear();
        _unread.Clear();
        _read.Clear();
        _free.Clear();
        _memory?.Dispose();
        _memory = null;
    }

    private Block Allocate() =>
        _free.TryPop(out Block? block) ? block : new Block((_memory ??= new(capacity * Block.Bytes)).Take(Block.Bytes));
}
