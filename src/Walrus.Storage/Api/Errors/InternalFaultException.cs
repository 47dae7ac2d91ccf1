namespace Walrus.Storage;

/// <summary>
/// An invariant of the engine was violated, and it has stopped writing. This is a defect: report it with the inner exception. Reopening
/// runs recovery.
/// </summary>
public sealed class InternalFaultException(Exception inner)
    : StorageException($"The engine stopped on an internal fault: {inner?.Message}", inner);
