using Walrus.Storage;

namespace Walrus.Testing.Disks;

/// <summary>Opens an engine on an in-memory volume of a given size, for tests outside of the engine.</summary>
public sealed class SmallDisk(long bytes)
{
    private readonly SimFileSystem _files = new(sectorBytes: 4096, bytes) { FreesHoles = true };

    /// <summary>Like <see cref="LogEngine.OpenAsync"/>.</summary>
    public Task<LogEngine> OpenAsync(LogOptions options, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(options.Directory); // A node exits if its data directory is missing.
        return Task.Run(new EngineOpener(options, _files, EngineOpener.CreateStoreIdentity).Open, cancellationToken);
    }
}
