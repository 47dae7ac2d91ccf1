using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Walrus.ObjectStorage.S3;

/// <summary>An object store under a key prefix in a bucket of Amazon S3 or a compatible service.</summary>
public sealed class S3ObjectStore : IObjectStore
{
    private const string Pattern = "s3://BUCKET";
    private const string ContentType = "application/octet-stream";
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(2);

    private readonly IAmazonS3 _client;
    private readonly bool _ownsClient;
    private readonly string _bucket;
    private readonly string _prefix;

    /// <summary>This store's incomplete uploads. MinIO lists uploads only by their exact key, so a listing would not find them.</summary>
    private readonly ConcurrentDictionary<IncompleteUpload, bool> _uploads = new();

    /// <summary>Creates a store with its own client. Sends no request.</summary>
    /// <exception cref="ObjectStoreException">The settings are invalid.</exception>
    public S3ObjectStore(ObjectStoreSettings settings)
        : this(settings.Location, CreateClient(settings)) => _ownsClient = true;

    /// <summary>Creates a store for <c>s3://BUCKET/PREFIX</c>. The caller keeps ownership of <paramref name="client"/>.</summary>
    /// <exception cref="ObjectStoreException">The location is invalid.</exception>
    public S3ObjectStore(string location, IAmazonS3 client)
    {
        (string[] names, _prefix) = new ObjectStoreSettings(location).Parse(Pattern);
        (Location, _client, _bucket) = (location, client, names[0]);
    }

    /// <inheritdoc/>
    public string Location { get; }

    internal PartSizes Parts { get; init; } = PartSizes.Default;

    /// <inheritdoc/>
    public async Task PutAsync(string key, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        string? id = null;
        List<PartETag> parts = [];
        try
        {
            await foreach ((ArraySegment<byte> bytes, bool isLast) in content.InParts(Parts, cancellationToken))
            {
                if (isLast && id is null)
                {
                    _ = await WriteAsync(token => _client.PutObjectAsync(PutRequest(key, bytes), token));
                    return;
                }

                if (parts.Count == Parts.CountMax)
                {
                    throw new ObjectStoreException(
                        $"cannot write {this.NameOf(key)}: it exceeds {Parts.ObjectBytesMax} bytes; use smaller segments or partitions");
                }

                id ??= (await WriteAsync(token => _client.InitiateMultipartUploadAsync(
                    new() { BucketName = _bucket, Key = _prefix + key, ContentType = ContentType }, token))).UploadId;
                _uploads[new IncompleteUpload(key, id)] = true;
                UploadPartRequest part = new()
                {
                    BucketName = _bucket, Key = _prefix + key, UploadId = id, PartNumber = parts.Count + 1,
                    InputStream = StreamOf(bytes), MD5Digest = DigestOf(bytes), UseChunkEncoding = false,
                };
                parts.Add(new PartETag(parts.Count + 1, (await WriteAsync(token => _client.UploadPartAsync(part, token))).ETag));
            }

            CompleteMultipartUploadRequest complete = new() { BucketName = _bucket, Key = _prefix + key, UploadId = id, PartETags = parts };
            _ = await WriteAsync(token => _client.CompleteMultipartUploadAsync(complete, token));
            _ = _uploads.TryRemove(new IncompleteUpload(key, id!), out _);
        }
        catch when (id is not null)
        {
            using CancellationTokenSource timeout = new(AbortTimeout);
            await AbortAsync(new IncompleteUpload(key, id), timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        Task<T> WriteAsync<T>(Func<CancellationToken, Task<T>> send) => SendAsync("write", key, send, cancellationToken);
    }

    /// <inheritdoc/>
    /// <remarks>Looks for the object first, because Google Cloud Storage ignores <c>If-None-Match</c> on writes.</remarks>
    public async Task<bool> TryCreateAsync(string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        await GetLengthAsync(key, cancellationToken) is null && await SendAsync("write", key, async token =>
        {
            try
            {
                PutObjectRequest request = PutRequest(key, content.ToArray());
                request.IfNoneMatch = "*";
                _ = await _client.PutObjectAsync(request, token);
                return true;
            }
            catch (AmazonS3Exception exists) when (exists.StatusCode is HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict)
            {
                return false;
            }
        }, cancellationToken);

    /// <inheritdoc/>
    public Task<int?> ReadAsync(string key, long position, Memory<byte> buffer, CancellationToken cancellationToken) =>
        SendAsync<int?>("read", key, async token =>
        {
            try
            {
                using GetObjectResponse response = await _client.GetObjectAsync(
                    new() { BucketName = _bucket, Key = _prefix + key, ByteRange = new ByteRange(position, position + buffer.Length - 1) },
                    token);
                string range = string.Create(CultureInfo.InvariantCulture, $"bytes {position}-");
                return position == 0 || response.ContentRange?.StartsWith(range, StringComparison.Ordinal) == true
                    ? await response.ResponseStream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token)
                    : throw new IOException("the service ignored the requested range");
            }
            catch (AmazonS3Exception failure)
                when (failure.ErrorCode == "NoSuchKey" || failure.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return failure.ErrorCode == "NoSuchKey" ? null : 0;
            }
        }, cancellationToken);

    /// <inheritdoc/>
    public Task<long?> GetLengthAsync(string key, CancellationToken cancellationToken) => SendAsync<long?>("read", key, async token =>
    {
        try
        {
            return (await _client.GetObjectMetadataAsync(_bucket, _prefix + key, token)).ContentLength;
        }
        catch (AmazonS3Exception missing) when (missing.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<ObjectInfo> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ListObjectsV2Request request = new() { BucketName = _bucket, Prefix = _prefix + prefix };
        ListObjectsV2Response page;
        do
        {
            page = await SendAsync("list", prefix, token => _client.ListObjectsV2Async(request, token), cancellationToken);
            request.ContinuationToken = page.NextContinuationToken;

            // Skip folder markers: web consoles store a folder as an empty object whose key ends with a slash.
            foreach (S3Object item in page.S3Objects?.Where(static item => !item.Key.EndsWith('/')) ?? [])
            {
                yield return new ObjectInfo(item.Key[_prefix.Length..], item.Size ?? 0);
            }
        }
        while (page.IsTruncated == true);
    }

    /// <inheritdoc/>
    public Task DeleteAsync(string key, CancellationToken cancellationToken) => SendAsync("delete", key, async token =>
    {
        try
        {
            return await _client.DeleteObjectAsync(_bucket, _prefix + key, token);
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            return null; // Unlike Amazon S3, Google Cloud Storage reports a missing object.
        }
    }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<IncompleteUpload> ListUploadsAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        HashSet<IncompleteUpload> uploads = [.. _uploads.Keys.Where(own => own.Key.StartsWith(prefix, StringComparison.Ordinal))];
        ListMultipartUploadsRequest request = new() { BucketName = _bucket, Prefix = _prefix + prefix };
        ListMultipartUploadsResponse page;
        do
        {
            page = await SendAsync("list", prefix, token => _client.ListMultipartUploadsAsync(request, token), cancellationToken);
            (request.KeyMarker, request.UploadIdMarker) = (page.NextKeyMarker, page.NextUploadIdMarker);
            uploads.UnionWith(page.MultipartUploads?.Select(item => new IncompleteUpload(item.Key[_prefix.Length..], item.UploadId)) ?? []);
        }
        while (page.IsTruncated == true);

        foreach (IncompleteUpload upload in uploads)
        {
            yield return upload;
        }
    }

    /// <inheritdoc/>
    public Task AbortAsync(IncompleteUpload upload, CancellationToken cancellationToken) => SendAsync("delete", upload.Key, async token =>
    {
        try
        {
            _ = await _client.AbortMultipartUploadAsync(_bucket, _prefix + upload.Key, upload.Id, token);
        }
        catch (AmazonS3Exception finished) when (finished.ErrorCode == "NoSuchUpload")
        {
            // The upload was completed or aborted before.
        }

        return _uploads.TryRemove(upload, out _);
    }, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_ownsClient)
        {
            _client.Dispose();
        }
    }

    // The default credential chain creates these types by reflection, so Native AOT would trim them.
    [DynamicDependency(Constructors, "Amazon.SecurityToken.AmazonSecurityTokenServiceClient", "AWSSDK.SecurityToken")]
    [DynamicDependency(Constructors, "Amazon.SecurityToken.AmazonSecurityTokenServiceConfig", "AWSSDK.SecurityToken")]
    [DynamicDependency(Constructors, "Amazon.SSO.AmazonSSOClient", "AWSSDK.SSO")]
    [DynamicDependency(Constructors, "Amazon.SSO.AmazonSSOConfig", "AWSSDK.SSO")]
    [DynamicDependency(Constructors, "Amazon.SSOOIDC.AmazonSSOOIDCClient", "AWSSDK.SSOOIDC")]
    [DynamicDependency(Constructors, "Amazon.SSOOIDC.AmazonSSOOIDCConfig", "AWSSDK.SSOOIDC")]
    private static AmazonS3Client CreateClient(ObjectStoreSettings settings)
    {
        _ = settings.Parse(Pattern);
        Dictionary<string, string>? file = settings.ReadCredentials("aws_access_key_id", "aws_secret_access_key");

        // Several compatible services reject the checksum trailers that the SDK sends by default.
        AmazonS3Config config = new()
        {
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            MaxErrorRetry = 2,
        };

        // With a credentials file, always set a region. Otherwise the SDK would query the EC2 instance metadata service, which is wanted
        // only with the default credential chain.
        string? region = file?.GetValueOrDefault("region", "us-east-1");
        if (settings.Endpoint is { } endpoint)
        {
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint.ToString(), true, region);
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        try
        {
            if (file is null)
            {
                return new AmazonS3Client(config);
            }

            (string id, string secret) = (file["aws_access_key_id"], file["aws_secret_access_key"]);
            return file.TryGetValue("aws_session_token", out string? token)
                ? new AmazonS3Client(id, secret, token, config)
                : new AmazonS3Client(id, secret, config);
        }
        catch (AmazonClientException failure)
        {
            throw new ObjectStoreException($"cannot use {settings.Location}: {failure.Message.ReplaceLineEndings(" ")}", failure);
        }
    }

    private static MemoryStream StreamOf(ArraySegment<byte> bytes) => new(bytes.Array!, bytes.Offset, bytes.Count, writable: false);

#pragma warning disable CA5351 // Content-MD5 detects transmission errors, and is the only checksum that all services accept.
    private static string DigestOf(ArraySegment<byte> bytes) => Convert.ToBase64String(MD5.HashData(bytes));
#pragma warning restore CA5351

    private PutObjectRequest PutRequest(string key, ArraySegment<byte> bytes) => new()
    {
        BucketName = _bucket, Key = _prefix + key, InputStream = StreamOf(bytes), MD5Digest = DigestOf(bytes), UseChunkEncoding = false,
        ContentType = ContentType,
    };

    /// <summary>
    /// Runs a request with a timeout, which the SDK lacks. Wraps any failure in an <c>ObjectStoreException</c>, because the SDK throws many
    /// exception types, such as those of its XML parser.
    /// </summary>
    private async Task<T> SendAsync<T>(string verb, string key, Func<CancellationToken, Task<T>> send, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            return await send(timeout.Token);
        }
        catch (Exception failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw ObjectStoreException.Of(verb, this, key, failure is OperationCanceledException ? new TimeoutException() : failure);
        }
    }
}
