namespace Walrus.Storage;

/// <summary>The size of the volume that holds a store, and the free space that the store can use on it.</summary>
public readonly record struct DiskSpace(long TotalBytes, long FreeBytes);
