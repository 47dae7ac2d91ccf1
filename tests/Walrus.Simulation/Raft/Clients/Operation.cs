namespace Walrus.Simulation.Raft;

/// <summary>A client's operation, and the interval in which it must appear to take effect.</summary>
internal sealed class Operation(int client, KvCommand command, long invoked)
{
    public int Client => client;

    public KvCommand Command => command;

    /// <summary>The time of the request.</summary>
    public long Invoked => invoked;

    /// <summary>The time of the response, or <see cref="long.MaxValue"/> while the outcome is unknown.</summary>
    public long Returned { get; private set; } = long.MaxValue;

    public int Result { get; private set; }

    /// <summary>True if the operation definitely had no effect.</summary>
    public bool IsVoid { get; private set; }

    public bool IsAnswered => Returned != long.MaxValue;

    public void Answer(int result, long at)
    {
        Result = result;
        Returned = at;
    }

    public void Void() => IsVoid = true;

    public override string ToString() =>
        $"client {client}: {command} [{invoked}..{(IsAnswered ? Returned : "?")}] -> {(IsAnswered ? Result : "?")}";
}
