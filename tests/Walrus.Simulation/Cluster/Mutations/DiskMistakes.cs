using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>A node reports records as durable before it has flushed them.</summary>
internal sealed class AcknowledgesBeforeItFlushes : Mistake
{
    public override FsyncSchedule? EngineSchedule => FsyncSchedule.NoFsync;
}

/// <summary>A node flushes only directories and the first files of its store.</summary>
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

/// <summary>A restarted node keeps its old incarnation, and continues to lead its segments.</summary>
internal sealed class GoesOnInItsOldLife : Mistake
{
    public override bool RestartsInOldLife => true;
}
