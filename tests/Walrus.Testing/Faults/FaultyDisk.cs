using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Testing.Faults;

/// <summary>Opens engines on the real file system with injected faults, for tests outside of the engine.</summary>
public sealed class FaultyDisk
{
    private readonly FaultFileSystem _files = new(new OsFileSystem(JournalBackend.Mapped));

    /// <summary>Like <see cref="LogEngine.OpenAsync"/>.</summary>
    public Task<LogEngine> OpenAsync(LogOptions options, CancellationToken cancellationToken) =>
        Task.Run(new EngineOpener(options, _files, EngineOpener.CreateStoreIdentity).Open, cancellationToken);

    /// <summary>Fails all later flushes.</summary>
    public void FailFlushes() => _files.Fail(new FaultPlan(InjectedFault.FlushFailure, _files.CallCount + 1, Persistent: true));

    /// <summary>Fails all later calls that need disk space.</summary>
    public void Fill() => _files.Fail(new FaultPlan(InjectedFault.DiskFull, _files.CallCount + 1, Persistent: true));

    /// <summary>Completes when the first flush waits for <see cref="ReleaseFlushes"/>.</summary>
    public Task Held => _files.Held;

    /// <summary>Blocks all later flushes.</summary>
    public void HoldFlushes() => _files.HoldFlushes();

    /// <summary>Resumes the blocked flushes, and stops blocking.</summary>
    public void ReleaseFlushes() => _files.ReleaseFlushes();

    /// <summary>The disk works again.</summary>
    public void Heal() => _files.Heal();
}
