namespace Walrus.Storage;

/// <summary>
/// Blocks on tasks that the engine's own threads complete. Never pass the task of an async method: its continuation may need the blocked
/// thread, which would deadlock.
/// </summary>
internal static class SyncWait
{
    public static T For<T>(ValueTask<T> task) => task.IsCompleted ? task.GetAwaiter().GetResult() : task.AsTask().GetAwaiter().GetResult();

    public static void For(Task task) => task.GetAwaiter().GetResult();

    public static T For<T>(Task<T> task) => task.GetAwaiter().GetResult();
}
