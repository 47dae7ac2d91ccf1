using Walrus.Client;

namespace Walrus.Testing.Assertions;

/// <summary>Waits that fail a test instead of letting it hang. No test depends on the length of a timeout.</summary>
public static class Wait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>For a step that normally takes milliseconds or seconds.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromMinutes(2);

    /// <summary>For work on a million records.</summary>
    public static TimeSpan LongTimeout { get; } = TimeSpan.FromMinutes(8);

    public static Task Soon(this Task task) => task.WaitAsync(Timeout);

    public static Task<T> Soon<T>(this Task<T> task) => task.WaitAsync(Timeout);

    public static Task Soon(this ValueTask task) => task.AsTask().Soon();

    public static Task<T> Soon<T>(this ValueTask<T> task) => task.AsTask().Soon();

    /// <summary>Polls a condition whose change raises no event.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition, TimeSpan? limit = null)
    {
        using CancellationTokenSource timeout = new(limit ?? Timeout);
        using PeriodicTimer poll = new(PollInterval);
        while (!await condition())
        {
            _ = await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    public static Task UntilAsync(Func<bool> condition, TimeSpan? limit = null) => UntilAsync(() => Task.FromResult(condition()), limit);

    /// <summary>Polls other processes. A failed request counts as false. A timeout reports <paramref name="details"/>.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition, string description, Func<string> details)
    {
        Exception? lastError = null;
        try
        {
            await UntilAsync(async () =>
            {
                try
                {
                    return await condition();
                }
                catch (WalrusException error)
                {
                    lastError = error;
                    return false;
                }
            });
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Timed out waiting until {description}.\n{details()}", lastError);
        }
    }

    /// <summary>Advances a fake clock in steps until the condition holds.</summary>
    public static async Task UntilAsync(Func<bool> condition, ManualTime time, TimeSpan step)
    {
        using CancellationTokenSource timeout = new(Timeout);
        while (!condition())
        {
            timeout.Token.ThrowIfCancellationRequested();
            time.Advance(step);
            await Task.Yield();
        }
    }

    /// <summary>Advances a fake clock in steps until the task completes.</summary>
    public static async Task AdvancingAsync(Task task, ManualTime time, TimeSpan step)
    {
        await UntilAsync(() => task.IsCompleted, time, step);
        await task;
    }

    public static async Task<T> AdvancingAsync<T>(Task<T> task, ManualTime time, TimeSpan step)
    {
        await AdvancingAsync((Task)task, time, step);
        return await task;
    }
}
