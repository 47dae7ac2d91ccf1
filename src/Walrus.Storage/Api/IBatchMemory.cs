namespace Walrus.Storage;

/// <summary>
/// Reference-counted memory that holds validated record batches waiting to be appended. Its owner reuses it after the last reference is
/// released. Thread-safe.
/// </summary>
public interface IBatchMemory
{
    /// <summary>Adds a reference. The caller must be the owner or already hold one.</summary>
    void Hold();

    /// <summary>Releases a reference; the caller must not touch the memory afterwards.</summary>
    void LetGo();
}
