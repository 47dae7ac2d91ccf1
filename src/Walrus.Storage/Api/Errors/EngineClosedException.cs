namespace Walrus.Storage;

/// <summary>
/// The engine was disposed before or during the call. If the call was an append, its entries may or may not be in the log.
/// </summary>
public sealed class EngineClosedException()
    : StorageException("The engine is closed. Open the store again.");
