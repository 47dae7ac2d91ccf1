namespace Walrus.Kafka;

/// <summary>The ApiVersions request (API key 18). The client software name and version are null before version 3.</summary>
public sealed record ApiVersionsRequest(string? Software, string? SoftwareVersion)
{
    /// <summary>Decodes the request body.</summary>
    public static ApiVersionsRequest Read(ref KafkaReader from)
    {
        ApiVersionsRequest request = from.Version >= 3
            ? new ApiVersionsRequest(from.Text(), from.Text())
            : new ApiVersionsRequest(null, null);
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

        to.EndStruct();
    }
}
