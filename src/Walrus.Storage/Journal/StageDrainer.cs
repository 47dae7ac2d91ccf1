using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Drains the write buffer on the thread pool. An optimization only: appends and flushes drain it themselves when necessary.
/// </summary>
internal sealed class StageDrainer(JournalWriter writer, EngineHealth health) : PoolJob
{
    /// <inheritdoc/>
    protected override void Run()
    {
        try
        {
            writer.Current.DrainPages();
        }
        catch (ObjectDisposedException)
        {
            // The engine was closed and has already drained the buffer.
        }
        catch (Exception fault)
        {
            health.Fail(fault as StorageException ?? new InternalFaultException(fault));
        }
    }
}
