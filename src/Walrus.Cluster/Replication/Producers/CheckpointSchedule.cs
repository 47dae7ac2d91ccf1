namespace Walrus.Cluster.Replication.Producers;

/// <summary>Decides when one replica's producer index is worth saving. Not thread-safe.</summary>
internal sealed class CheckpointSchedule
{
    /// <summary>A replica grows by this multiple of its checkpoint before the next one, which limits the extra writes.</summary>
    private const int GrowthPerCheckpointByte = 64;

    private long _logBytes;
    private int _checkpointBytes;

    /// <summary>True if the last checkpoint left out batches that were not committed yet.</summary>
    private bool _isBehind;

    /// <summary>True if the replica has grown enough, or if the batches that the last checkpoint left out are committed now.</summary>
    /// <param name="logBytes">The replica's size.</param>
    /// <param name="growthMin">The growth below which a scan costs less than a checkpoint.</param>
    /// <param name="isAtEnd">Whether a checkpoint would now cover the whole replica.</param>
    public bool IsDue(long logBytes, int growthMin, bool isAtEnd)
    {
        _logBytes = Math.Min(_logBytes, logBytes); // Retention and compression shrink a replica.
        long growth = logBytes - _logBytes;
        return (_isBehind && isAtEnd) || growth >= Math.Max(growthMin, (long)GrowthPerCheckpointByte * _checkpointBytes);
    }

    public void Saved(long logBytes, int checkpointBytes, bool isAtEnd)
    {
        _logBytes = logBytes;
        _checkpointBytes = checkpointBytes;
        _isBehind = !isAtEnd;
    }
}
