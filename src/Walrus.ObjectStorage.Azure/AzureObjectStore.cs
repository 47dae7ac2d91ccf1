using System.Runtime.CompilerServices;
using Azure;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Walrus.ObjectStorage.Azure;

/// <summary>An object store under a key prefix in an Azure Blob Storage container.</summary>
public sealed class AzureObjectStore : IObjectStore
{
    private const string Pattern = "azure://ACCOUNT/CONTAINER";

    private static readonly UploadTransferValidationOptions Checksum = new() { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 };

    private readonly BlobContainerClient _container;
    private readonly string _prefix;

    /// <summary>Creates a store with its own client. Sends no request.</summary>
    /// <exception cref="ObjectStoreException">The settings are invalid.</exception>
    public AzureObjectStore(ObjectStoreSettings settings)
        : this(settings.Location, CreateClient(settings))
    {
    }

    /// <summary>Creates a store for <c>azure://ACCOUNT/CONTAINER/PREFIX</c>, with a client for that account.</summary>
    /// <exception cref="ObjectStoreException">The location is invalid.</exception>
    public AzureObjectStore(string location, BlobServiceClient client)
    {
        (string[] names, _prefix) = new ObjectStoreSettings(location).Parse(Pattern);
        (Location, _container) = (location, client.GetBlobContainerClient(names[1]));
    }

    /// <inheritdoc/>
    public string Location { get; }

    /// <inheritdoc/>
    /// <remarks>A failed upload's blocks stay until <see cref="AbortAsync"/>, or until Azure discards them after a week.</remarks>
    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        List<string> blocks = [];
        await foreach ((ArraySegment<byte> bytes, bool isLast) in content.InParts(PartSizes.Default, cancellationToken))
        {
            using MemoryStream stream = new(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
            if (isLast && blocks.Count == 0)
            {
                BlobUploadOptions whole = new() { TransferValidation = Checksum };
                _ = await SendAsync("write", key, () => BlobOf(key).UploadAsync(stream, whole, cancellationToken), cancellationToken);
                return;
            }

            blocks.Add(Convert.ToBase64String(BitConverter.GetBytes(blocks.Count)));
            BlockBlobStageBlockOptions block = new() { TransferValidation = Checksum };
            _ = await SendAsync(
                "write", key, () => BlobOf(key).StageBlockAsync(blocks[^1], stream, block, cancellationToken), cancellationToken);
        }

        _ = await SendAsync(
            "write", key, () => BlobOf(key).CommitBlockListAsync(blocks, new CommitBlockListOptions(), cancellationToken),
            cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        SendAsync("write", key, async () =>
        {
            try
            {
                using MemoryStream stream = new(content.ToArray());
                BlobUploadOptions options = new() { Conditions = new() { IfNoneMatch = ETag.All }, TransferValidation = Checksum };
                _ = await BlobOf(key).UploadAsync(stream, options, cancellationToken);
                return true;
            }
            catch (RequestFailedException exists) when (exists.ErrorCode is "BlobAlreadyExists" or "ConditionNotMet")
            {
                return false;
            }
        }, cancellationToken);

    /// <inheritdoc/>
    public Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken) =>
        SendAsync<int?>("read", key, async () =>
        {
            try
            {
                BlobDownloadOptions options = new() { Range = new HttpRange(position, buffer.Length) };
                using BlobDownloadStreamingResult response = await BlobOf(key).DownloadStreamingAsync(options, cancellationToken);
                return await response.Content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
            }
            catch (RequestFailedException failure) when (failure.ErrorCode == "BlobNotFound" || failure.Status == 416)
            {
                return failure.Status == 416 ? 0 : null;
            }
        }, cancellationToken);

    /// <inheritdoc/>
    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) => SendAsync<long?>("read", key, async () =>
    {
        try
        {
            return (await BlobOf(key).GetPropertiesAsync(cancellationToken: cancellationToken)).Value.ContentLength;
        }
        catch (RequestFailedException missing) when (missing.ErrorCode == "BlobNotFound")
        {
            return null;
        }
    }, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, CancellationToken cancellationToken) =>
        ListAsync(prefix, BlobStates.None, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        SendAsync("delete", key, () => BlobOf(key).DeleteIfExistsAsync(cancellationToken: cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(string prefix, CancellationToken cancellationToken) =>
        ListAsync(prefix, BlobStates.Uncommitted, cancellationToken)
            .Where(async (blob, token) => blob.Length == 0 && await GetLengthAsync(blob.Key, token) is null)
            .Select(static blob => new IncompleteUpload(blob.Key, ""));

    /// <inheritdoc/>
    public async Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken)
    {
        // Write an empty blob, which discards the uncommitted blocks, and then delete it. A direct delete would fail on the Azurite
        // emulator if the blob has only uncommitted blocks.
        _ = await TryCreateAsync(upload.Key, default, cancellationToken);
        await DeleteAsync(upload.Key, cancellationToken);
    }

    /// <summary>Does nothing: the SDK's clients share their connections.</summary>
    public void Dispose()
    {
    }

    private static BlobServiceClient CreateClient(ObjectStoreSettings settings)
    {
        string account = settings.Parse(Pattern).Names[0];
        Uri endpoint = settings.Endpoint ?? new Uri($"https://{account}.blob.core.windows.net");
        BlobClientOptions options = new() { Retry = { MaxRetries = 2 } };
        try
        {
            return settings.ReadCredentials("account_key") is { } file
                ? new BlobServiceClient(endpoint, new StorageSharedKeyCredential(account, file["account_key"]), options)
                : new BlobServiceClient(endpoint, new DefaultAzureCredential(), options);
        }
        catch (FormatException)
        {
            throw new ObjectStoreException($"account_key in {settings.Credentials} is not Base64: copy the whole key");
        }
        catch (ArgumentException failure)
        {
            throw new ObjectStoreException($"cannot use {settings.Location}: {failure.Message}", failure);
        }
    }

    /// <summary>An account with a hierarchical namespace lists directories as empty blobs. Some tools also create such markers.</summary>
    private static bool IsDirectory(BlobItem blob) => blob.Name.EndsWith('/')
        || blob.Metadata?.Any(static item => item.Key.Equals("hdi_isfolder", StringComparison.OrdinalIgnoreCase)) == true;

    private async IAsyncEnumerable<ObjectInfo> ListAsync(
        string prefix, BlobStates states, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<BlobItem> blobs = _container
            .GetBlobsAsync(BlobTraits.Metadata, states, _prefix + prefix, cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await SendAsync("list", prefix, () => blobs.MoveNextAsync().AsTask(), cancellationToken))
        {
            if (!IsDirectory(blobs.Current))
            {
                yield return new ObjectInfo(blobs.Current.Name[_prefix.Length..], blobs.Current.Properties.ContentLength ?? 0);
            }
        }
    }

    private BlockBlobClient BlobOf(string key) => _container.GetBlockBlobClient(_prefix + key);

    /// <summary>
    /// Runs a request and wraps any failure in an <c>ObjectStoreException</c>. The SDK throws many exception types, such as
    /// <see cref="AggregateException"/> after its retries.
    /// </summary>
    private async Task<T> SendAsync<T>(string verb, string key, Func<Task<T>> send, CancellationToken cancellationToken)
    {
        try
        {
            return await send();
        }
        catch (Exception failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw ObjectStoreException.Of(verb, this, key, failure is AggregateException { InnerException: { } first } ? first : failure);
        }
    }
}
