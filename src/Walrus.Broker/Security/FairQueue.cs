using System.Diagnostics.CodeAnalysis;

namespace Walrus.Broker.Security;

/// <summary>
/// A queue that serves its keys round-robin, and each key's items newest first. A new item therefore does not wait for a whole backlog,
/// whether that backlog is under another key or its own. Not thread-safe.
/// </summary>
internal sealed class FairQueue<TKey, TItem>
    where TKey : notnull
{
    private readonly Dictionary<TKey, Stack<TItem>> _items = [];
    private readonly Queue<TKey> _turns = new();

    public void Enqueue(TKey key, TItem item)
    {
        if (!_items.TryGetValue(key, out Stack<TItem>? items))
        {
            _items[key] = items = new Stack<TItem>();
            _turns.Enqueue(key);
        }

        items.Push(item);
    }

    public bool TryDequeue([MaybeNullWhen(false)] out TItem item)
    {
        if (!_turns.TryDequeue(out TKey? key))
        {
            item = default;
            return false;
        }

        item = _items[key].Pop();
        if (_items[key].Count > 0)
        {
            _turns.Enqueue(key);
        }
        else
        {
            _items.Remove(key);
        }

        return true;
    }
}
