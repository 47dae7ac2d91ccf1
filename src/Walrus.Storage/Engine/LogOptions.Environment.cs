namespace Walrus.Storage;

/// <content>Options from the environment.</content>
public sealed partial record LogOptions
{
    /// <summary>The store directory if <c>WALRUS_DATA_DIR</c> is not set.</summary>
    internal const string DirectoryDefault = "./data";

    /// <summary>
    /// Creates options from the environment variables <c>WALRUS_DATA_DIR</c> (<see cref="Directory"/>), <c>WALRUS_INSTANCE_KEY</c>
    /// (<see cref="InstanceKey"/>) and <c>WALRUS_DISABLE_IO_URING</c> (<see cref="MayUseIoUring"/>). For the last, any value except
    /// <c>0</c> and <c>false</c> disables io_uring. Blank variables count as unset. Set other options using a <c>with</c> expression.
    /// </summary>
    /// <param name="lookup">Returns the value of an environment variable, or null if it is not set.</param>
    public static LogOptions FromEnvironment(Func<string, string?> lookup)
    {
        ArgumentNullException.ThrowIfNull(lookup);
        return new LogOptions
        {
            Directory = Text("WALRUS_DATA_DIR") ?? DirectoryDefault,
            InstanceKey = Text("WALRUS_INSTANCE_KEY"),
            MayUseIoUring = Text("WALRUS_DISABLE_IO_URING")?.ToLowerInvariant() is null or "0" or "false",
        };

        string? Text(string name) => lookup(name) is { } text && !string.IsNullOrWhiteSpace(text) ? text.Trim() : null;
    }

    /// <summary>Reads options from this process's environment variables. The engine never reads them implicitly.</summary>
#pragma warning disable RS0030 // The caller asks explicitly for the environment to be read.
    public static LogOptions FromEnvironment() => FromEnvironment(Environment.GetEnvironmentVariable);
#pragma warning restore RS0030
}
