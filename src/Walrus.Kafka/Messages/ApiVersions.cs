namespace Walrus.Kafka;

/// <summary>The ApiVersions request (API key 18). The client software name and version are null before version 3.</summary>
public sealed record ApiVersionsRequest(string? Software, string? SoftwareVersion)
{
    /// <summary>The software name with which a Walrus mirror reads records.</summary>
    public const string MirrorSoftware = "walrus-mirror";

    /// <summary>The cluster that the client expects to have reached (KIP-1242), or null.</summary>
    public string? Cluster { get; init; }

    /// <summary>The node that the client expects to have reached, or -1.</summary>
    public int Node { get; init; } = -1;

    /// <summary>Whether the request names both a cluster and a node, or neither.</summary>
    public bool HasValidTarget => (Cluster is null) == (Node == -1);

    /// <summary>Decodes the request body.</summary>
    public static ApiVersionsRequest Read(ref KafkaReader from)
    {
        ApiVersionsRequest request = from.Version >= 3
            ? new ApiVersionsRequest(from.Text(), from.Text())
            : new ApiVersionsRequest(null, null);
        if (from.Version >= 5)
        {
            request = request with { Cluster = from.NullableText(), Node = from.Int32() };
        }

        from.EndStruct();
        return request;
    }

    /// <summary>Whether the software name and version contain only letters and digits, with optional inner hyphens and dots.</summary>
    public bool HasValidNames => IsValid(Software) && IsValid(SoftwareVersion);

    private static bool IsValid(string? name) =>
        name is null || (name.Length > 0 && char.IsAsciiLetterOrDigit(name[0]) && char.IsAsciiLetterOrDigit(name[^1])
            && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.'));
}

/// <summary>The ApiVersions response. With UNSUPPORTED_VERSION, it is encoded as version 0.</summary>
public sealed record ApiVersionsResponse(KafkaError Error, IReadOnlyList<ApiRange> Ranges) : IKafkaResponse
{
    /// <summary>The features that this build supports.</summary>
    public IReadOnlyList<KafkaFeature> Features { get; init; } = [];

    /// <summary>The epoch of the finalized features, which increases whenever a feature's level is raised.</summary>
    public long FeaturesEpoch { get; init; }

    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Error(Error);
        to.Structs(Ranges, static (at, range) =>
        {
            at.Int16((short)range.Key);
            at.Int16(range.Reported);
            at.Int16(range.Max);
        });
        if (to.Version >= 1)
        {
            to.Int32(0);
        }

        if (to.Version < 3 || Features.Count == 0)
        {
            to.EndStruct();
            return;
        }

        // Before version 4, clients reject a feature level of 0 as the supported minimum.
        to.Tags(3);
        to.Tagged(0, Features, static (at, features) => at.Structs(features, static (inner, feature) =>
        {
            inner.Text(feature.Name);
            inner.Int16(inner.Version >= 4 ? (short)0 : (short)1);
            inner.Int16(feature.Level);
        }));
        to.Tagged(1, FeaturesEpoch, static (at, epoch) => at.Int64(epoch));
        to.Tagged(2, Features, static (at, features) =>
            at.Structs(features, static (inner, feature) =>
            {
                inner.Text(feature.Name);
                inner.Int16(feature.Level);
                inner.Int16(feature.Level);
            }));
    }
}

/// <summary>A feature flag (KIP-584), with its highest supported level, which is always in effect.</summary>
public readonly record struct KafkaFeature(string Name, short Level);
