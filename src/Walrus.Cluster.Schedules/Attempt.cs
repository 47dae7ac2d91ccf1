namespace Walrus.Cluster.Schedules;

/// <summary>The result of a read or an append. The scheduler repeats every step that fails, so it needs only the error's text.</summary>
internal readonly record struct Attempt<T>(T? Value, string? Error = null)
{
    public static Attempt<T> Failed(string error) => new(default, error);
}
