using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>Says that entries are durable when they are only written.</summary>
internal sealed class AcknowledgesBeforeItFlushes : Mistake
{
    public override FsyncSchedule? EngineSchedule => FsyncSchedule.NoFsync;
}

/// <summary>Flushes directories and the first files of a store, and nothing else ever.</summary>
internal sealed class ForgetsToFlush : Mistake
{
    public override IFileSystem Files(IFileSystem right) => new Deaf(right);

    private sealed class Deaf(IFileSystem disk) : FilesInFront(disk)
    {
        private const int FlushesHeard = 6;

        private int _flushes;

        protected override void Flush(IFile file)
        {
            if (_flushes++ < FlushesHeard)
            {
                file.Flush();
            }
        }
    }
}

/// <summary>A node that starts again says that it is still in its old life, and goes on leading what it led.</summary>
internal sealed class GoesOnInItsOldLife : Mistake
{
    public override bool RestartsInOldLife => true;
}
