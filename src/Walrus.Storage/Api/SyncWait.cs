namespace Walrus.Storage;

/// <summary>
/// Blocks on tasks that engine threads complete. Never pass the task of an async method: its continuation could deadlock.
/// </summary>
internal static class SyncWait
{
    public static T For<T>(ValueTask<T> task) => task.IsCompleted ? task.GetAwaiter().GetResult() : task.AsTask().GetAwaiter().GetResult();

    public static void For(Task task) => task.GetAwaiter().GetResult();

    public static T For<T>(Task<T> task) => task.GetAwaiter().GetResult();
}
