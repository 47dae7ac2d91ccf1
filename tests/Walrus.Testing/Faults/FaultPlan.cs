namespace Walrus.Testing.Faults;

/// <summary>Selects the calls of a <see cref="FaultFileSystem"/> that fail. It is pure, so a loop can try every position.</summary>
/// <param name="Fault">The kind of fault.</param>
/// <param name="FromCall">The number of the first call that may fail, from 1. The first applicable call from there on fails.</param>
/// <param name="Persistent">Whether all later applicable calls fail too, until <see cref="FaultFileSystem.Heal"/>.</param>
/// <param name="Only">Restricts the fault to some calls.</param>
internal sealed record FaultPlan(InjectedFault Fault, int FromCall, bool Persistent = false, Func<IoCall, bool>? Only = null)
{
    /// <summary>Fails the next flush of a journal file in use. The engine also flushes spare files, in the background.</summary>
    public static FaultPlan NextJournalFlush(FaultFileSystem files) =>
        new(InjectedFault.FlushFailure, files.CallCount + 1, Only: static call => call.Path.EndsWith(".wal", StringComparison.Ordinal));

    /// <summary>Whether <paramref name="call"/> fails, after <paramref name="failedBefore"/> calls have failed.</summary>
    public bool Strikes(IoCall call, int failedBefore) =>
        call.Number >= FromCall && (Persistent || failedBefore == 0) && CanMeet(Fault, call.Kind) && (Only?.Invoke(call) ?? true);

    /// <summary>Whether this kind of call can have this fault on a real disk.</summary>
    public static bool CanMeet(InjectedFault fault, IoKind kind) => fault switch
    {
        InjectedFault.DiskFull =>
            kind is IoKind.CreateDirectory or IoKind.Create or IoKind.Rename or IoKind.Lock or IoKind.Allocate or IoKind.Write,
        InjectedFault.FlushFailure => kind is IoKind.Flush or IoKind.FlushDirectory,
        InjectedFault.TooManyOpenFiles =>
            kind is IoKind.List or IoKind.Open or IoKind.Create or IoKind.FlushDirectory or IoKind.Lock or IoKind.OpenJournal,
        _ => true,
    };
}
