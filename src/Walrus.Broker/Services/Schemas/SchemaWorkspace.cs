using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;

namespace Walrus.Broker.Services;

/// <summary>
/// Runs a node's parsing, compatibility checks and decoding one piece of work at a time. Each piece has a memory budget, so the total does
/// not grow with the number of concurrent requests.
/// </summary>
#pragma warning disable CA1001 // The semaphore has no wait handle.
internal sealed class SchemaWorkspace
#pragma warning restore CA1001
{
    private readonly SemaphoreSlim _queue = new(1, 1);
    private readonly Lock _running = new();

    /// <summary>Keyed by instance, because an import can give the ID of a removed schema to another one.</summary>
    private readonly SchemaCache<StoredSchema> _cache = new(comparer: ReferenceEqualityComparer.Instance);

    /// <summary>Waits for earlier work without blocking a thread, and then runs <paramref name="work"/>.</summary>
    public async ValueTask<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        await _queue.WaitAsync(cancellationToken);
        try
        {
            return Run(work);
        }
        finally
        {
            _queue.Release();
        }
    }

    /// <summary>Blocks until the running work ends, and then runs <paramref name="work"/>. For callers with their own queue.</summary>
    public T Run<T>(Func<T> work)
    {
        lock (_running)
        {
            return work();
        }
    }

    /// <summary>Returns a stored schema from the cache, or parses it. Only running work may call this and use the result.</summary>
    public Result<Schema> Parse(SchemaTable table, StoredSchema stored)
    {
        (Schema? schema, string? problem) = _cache.Find(stored) ?? _cache.Add(stored, table.SourceOf(stored.Content));
        return schema is null ? SchemaQueries.InvalidSchema(stored.Content.Type, problem) : schema;
    }
}
