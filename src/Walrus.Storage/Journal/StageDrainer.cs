using Walrus.Storage.Workers;

namespace Walrus.Storage.Journal;

/// <summary>
/// Copies the stage to the journal file on the thread pool, while appends go on behind it. Only a help: an append that finds the stage full,
/// and every flush, drain for themselves.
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
            // The engine was closed, and its closing had drained everything.
        }
        catch (Exception fault)
        {
            health.Fail(fault as StorageException ?? new InternalFaultException(fault));
        }
    }
}
