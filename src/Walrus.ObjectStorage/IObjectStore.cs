namespace Walrus.ObjectStorage;

/// <summary>
/// A flat namespace of objects, such as a prefix in a bucket. Keys are relative to it, with <c>/</c> between their parts. Reads and
/// listings must see every completed write. Thread-safe.
/// </summary>
/// <remarks>Every failure is an <see cref="ObjectStoreException"/>, except for a cancellation by the caller.</remarks>
public interface IObjectStore : IDisposable
{
    /// <summary>The store's URL or path, for messages. It contains no secret.</summary>
    string Location { get; }

    /// <summary>
    /// Durably creates or replaces an object, which is visible only when complete. If <paramref name="content"/> throws, the upload is
    /// aborted. Each buffer that it yields is valid until the next buffer is requested.
    /// </summary>
    Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken);

    /// <summary>Creates a small object. Returns false if the key exists. Not every store makes this atomic.</summary>
    Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken);

    /// <summary>
    /// Fills a non-empty <paramref name="buffer"/> from a position in an object. Returns the number of bytes read, or null if the object
    /// does not exist. The buffer is partly filled only at the object's end.
    /// </summary>
    Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Returns an object's length in bytes, or null if it does not exist.</summary>
    Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken);

    /// <summary>Lists the objects whose keys start with <paramref name="prefix"/>, in any order.</summary>
    IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Deletes an object. Succeeds if the object does not exist.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Lists the uploads that are running or were abandoned, whose keys start with <paramref name="prefix"/>.</summary>
    IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>
    /// Aborts an incomplete upload and frees its space. If the upload has completed meanwhile, this may delete its object.
    /// </summary>
    Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken);
}

/// <summary>A listed object.</summary>
/// <param name="Key">The object's key.</param>
/// <param name="Length">The object's length in bytes.</param>
public readonly record struct ObjectInfo(string Key, long Length);

/// <summary>An upload that has not produced an object.</summary>
/// <param name="Key">The key of the future object.</param>
/// <param name="Id">The store's own identifier of the upload.</param>
public readonly record struct IncompleteUpload(string Key, string Id);

/// <summary>A request to an object store failed. A failed write may still take effect.</summary>
public sealed class ObjectStoreException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Describes a failed request, such as <c>cannot read s3://bucket/key: Access Denied</c>.</summary>
    internal static ObjectStoreException Of(string verb, IObjectStore store, string key, Exception cause) =>
        new($"cannot {verb} {store.NameOf(key)}: {cause.GetBaseException().Message.Split('\n')[0].TrimEnd('\r', '.')}", cause);
}
