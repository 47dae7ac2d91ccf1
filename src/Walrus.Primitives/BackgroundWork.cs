namespace Walrus;

/// <summary>Starts background work on the caller's scheduler.</summary>
public static class BackgroundWork
{
    /// <summary>
    /// Like <see cref="Task.Run(Func{Task})"/>, but on the current task scheduler: the thread pool in a process, the simulator's scheduler
    /// in a simulation, which thus controls all work. <paramref name="work"/> does not start before this returns, and does not run under
    /// the caller's synchronisation context.
    /// </summary>
    public static Task Start(Func<Task> work, CancellationToken cancellationToken = default) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, TaskScheduler.Current).Unwrap();

    /// <summary>Starts work that returns a result on the current task scheduler.</summary>
    public static Task<T> Start<T>(Func<Task<T>> work, CancellationToken cancellationToken = default) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, TaskScheduler.Current).Unwrap();
}
