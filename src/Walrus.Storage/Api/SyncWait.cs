namespace Walrus.Storage;

/// <summary>
/// Where the synchronous forms wait: for the engine's own threads only, never for an async method, whose continuation may need the very
/// thread that waits here.
/// </summary>
internal static class SyncWait
{
    public static T For<T>(ValueTask<T> task) => task.IsCompleted ? task.GetAwaiter().GetResult() : task.AsTask().GetAwaiter().GetResult();

    public static void For(Task task) => task.GetAwaiter().GetResult();

    public static T For<T>(Task<T> task) => task.GetAwaiter().GetResult();
}
