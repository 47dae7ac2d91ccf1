namespace Walrus.Client;

/// <summary>The requested offset is below the log start offset, because retention or a trim deleted it.</summary>
public sealed class OffsetOutOfRangeException : WalrusException
{
    /// <summary>Creates the exception from the requested offset and the log start offset.</summary>
    public OffsetOutOfRangeException(long offset, long start)
        : base($"Offset {offset} was deleted; the log start offset is {start}.")
    {
        Offset = offset;
        Start = start;
    }

    /// <summary>The requested offset.</summary>
    public long Offset { get; }

    /// <summary>The first offset that can still be read.</summary>
    public long Start { get; }

    /// <summary>Always false.</summary>
    public override bool IsTransient => false;
}
