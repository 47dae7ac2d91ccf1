using System.Buffers;

namespace Walrus.Consensus.Runtime;

/// <summary>Gives committed commands to the machine, and keeps count of how far it is.</summary>
internal sealed class MachineDriver(IStateMachine machine)
{
    /// <summary>The last committed entry that the machine has behind it, of whatever kind.</summary>
    public LogPosition Applied { get; private set; }

    /// <summary>Bytes of entries applied since the last snapshot was begun or restored.</summary>
    public long BytesSinceSnapshot { get; private set; }

    /// <summary>Applies a committed entry, of which only commands are the machine's. Returns its answer.</summary>
    /// <exception cref="MachineFailedException">The machine threw.</exception>
    public object? Apply(LogEntry entry)
    {
        Applied = entry.Position;
        BytesSinceSnapshot += entry.Bytes;
        object? answer = null;
        if (entry.IsCommand)
        {
            Guarded("Apply", () => answer = machine.Apply(entry.Position, entry.Data));
        }

        return answer;
    }

    /// <summary>The machine's state as bytes.</summary>
    /// <exception cref="MachineFailedException">The machine threw.</exception>
    public ReadOnlyMemory<byte> TakeSnapshot()
    {
        BytesSinceSnapshot = 0;
        ArrayBufferWriter<byte> into = new();
        Guarded("TakeSnapshot", () => machine.TakeSnapshot(into));
        return into.WrittenMemory;
    }

    /// <summary>Puts the machine to the state of a snapshot.</summary>
    /// <exception cref="MachineFailedException">The machine threw.</exception>
    public void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot)
    {
        Guarded("Restore", () => machine.Restore(position, snapshot));
        Applied = position;
        BytesSinceSnapshot = 0;
    }

    private static void Guarded(string during, Action call)
    {
        try
        {
            call();
        }
        catch (Exception cause)
        {
            throw new MachineFailedException(during, cause);
        }
    }
}
