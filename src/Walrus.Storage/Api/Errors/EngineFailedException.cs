namespace Walrus.Storage;

/// <summary>The engine is read-only after an earlier failure, given in <see cref="Exception.InnerException"/>. Reopen the engine.</summary>
public sealed class EngineFailedException(StorageException cause)
    : StorageException($"The engine has failed and is read-only: {cause?.Message}", cause);
