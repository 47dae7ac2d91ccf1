namespace Walrus.Client;

/// <summary>Lets concurrent callers share a request. Each gets the result of one that began after its call. Thread-safe.</summary>
internal sealed class SharedLookup<T>(Func<Task<T>> find)
{
    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private Task<T>? _next;

    public Task<T> FindAsync()
    {
        lock (_gate)
        {
            return _next ??= FindAfterAsync(_running);
        }
    }

    private async Task<T> FindAfterAsync(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _running = _next!;
            _next = null;
        }

        return await find().ConfigureAwait(false);
    }
}
