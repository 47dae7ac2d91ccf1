using System.CommandLine;
using Walrus.Broker.Configuration;
using Walrus.Cluster;
using Walrus.ObjectStorage;
using Walrus.ObjectStorage.Azure;
using Walrus.ObjectStorage.S3;

namespace Walrus.Node.Options;

/// <summary>The flags of tiered storage.</summary>
internal sealed class TierFlags
{
    private const long CacheBytesMin = 8 << 20;
    private const long CacheBytesMax = 1L << 40;

    private readonly Option<string?> _location = FlagFactory.Flag<string?>(
        "--tier",
        "URL",
        "Object store for tiered topics, the same on all nodes: s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or a shared "
            + "directory.",
        null, "a URL or a path", FlagFactory.TryNotEmpty);

    private readonly Option<string?> _endpoint = FlagFactory.Flag<string?>(
        "--tier-endpoint", "URL", "Endpoint URL for --tier (default: Amazon S3 or Azure).", null,
        ObjectStoreSettings.EndpointRule, FlagFactory.TryNotEmpty);

    private readonly Option<string?> _credentials = FlagFactory.Flag<string?>(
        "--tier-credentials", "FILE|default", "File with the access keys for --tier, or 'default' for the environment's credentials.", null,
        "a path or default", FlagFactory.TryNotEmpty);

    private readonly Option<long?> _cacheBytes = FlagFactory.Flag<long?>(
        "--tier-cache-bytes", "BYTES", "Size of the in-memory read cache for --tier (default: an eighth of the heap limit, up to 256 MiB).",
        null, $"a whole number from {CacheBytesMin} to {CacheBytesMax}", TryCacheBytes);

    private readonly Option<long> _uploadRate = FlagFactory.Number(
        "--tier-upload-rate", "BYTES", "Limit of this node's uploads to --tier, in bytes per second.",
        TierOptions.UploadBytesPerSecondDefault, 1024, 1L << 40);

    public Option[] All => [_location, _endpoint, _credentials, _cacheBytes, _uploadRate];

    /// <summary>Opens the object store without sending a request, or returns a usage error.</summary>
    public OptionsOutcome Apply(ParseResult parsed, NodeOptions options)
    {
        // The flag's parser does not check the endpoint, because its error would quote a value that may contain a key.
        Uri? endpoint = null;
        if (parsed.GetValue(_endpoint) is { } text && !ObjectStoreSettings.TryParseEndpoint(text, out endpoint))
        {
            return new OptionsOutcome.UsageError($"--tier-endpoint must be {ObjectStoreSettings.EndpointRule}.");
        }

        ObjectStoreSettings settings =
            new(parsed.GetValue(_location) ?? "") { Endpoint = endpoint, Credentials = parsed.GetValue(_credentials) };
        if (settings.Location.Length == 0)
        {
            return settings is { Endpoint: null, Credentials: null }
                ? new OptionsOutcome.Run(options)
                : new OptionsOutcome.UsageError("--tier-endpoint and --tier-credentials require --tier.");
        }

        try
        {
            IObjectStore store = settings.Open(static s3 => new S3ObjectStore(s3), static azure => new AzureObjectStore(azure));
            TierOptions tier = new(store, Guid.NewGuid) { UploadBytesPerSecond = parsed.GetValue(_uploadRate) };
            tier = tier with { CacheBytes = parsed.GetValue(_cacheBytes) ?? tier.CacheBytes };
            return new OptionsOutcome.Run(options with { Tier = tier });
        }
        catch (ObjectStoreException invalid)
        {
            return new OptionsOutcome.UsageError($"--tier: {invalid.Message.TrimEnd('.')}.");
        }
    }

    private static bool TryCacheBytes(string text, out long? bytes)
    {
        bool isValid = FlagParsers.TryNumber(text, CacheBytesMin, CacheBytesMax, out long parsed);
        bytes = parsed;
        return isValid;
    }
}
