namespace Walrus.Storage;

/// <summary>
/// An internal invariant was violated, so the engine has stopped writing. This is a bug in Walrus: report it with the inner exception.
/// Reopening the engine runs recovery.
/// </summary>
public sealed class InternalFaultException(Exception inner)
    : StorageException($"The engine stopped on an internal fault: {inner?.Message}", inner);
