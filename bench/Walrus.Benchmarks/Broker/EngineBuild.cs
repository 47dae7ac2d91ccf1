using System.Reflection;
using System.Runtime.Loader;

namespace Walrus.Benchmarks.Broker;

/// <summary>The engine of the build in <paramref name="directory"/>, with a copy of this program's code that is bound to it.</summary>
internal sealed class EngineBuild(string directory) : AssemblyLoadContext
{
    /// <summary>See <see cref="ReleasedAppends.RateAsync"/>.</summary>
    public Task<double> RateAsync(string store, bool flushes, int writers, int topics, int batch, int entryBytes, TimeSpan time) =>
        (Task<double>)LoadFromAssemblyPath(typeof(ReleasedAppends).Assembly.Location)
            .GetType(typeof(ReleasedAppends).FullName!, throwOnError: true)!
            .GetMethod(nameof(ReleasedAppends.RateAsync))!
            .Invoke(null, [store, flushes, writers, topics, batch, entryBytes, time])!;

    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name!.StartsWith("Walrus.", StringComparison.Ordinal)
            ? LoadFromAssemblyPath(Path.Combine(directory, assemblyName.Name + ".dll"))
            : null;
}
