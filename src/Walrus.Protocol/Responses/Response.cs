using System.Buffers;
using System.Text;

namespace Walrus.Protocol;

/// <summary>The kind of response.</summary>
internal enum ResponseKind
{
    /// <summary>The response is invalid for the request. Close the connection.</summary>
    Malformed,

    /// <summary>Success. <see cref="Response.Payload"/> holds the result, if any.</summary>
    Ok,

    /// <summary>No entry is available.</summary>
    Empty,

    /// <summary>An error, described by <see cref="Response.ErrorMessage"/>.</summary>
    Error,
}

/// <summary>One parsed response. The payload is a slice of the frame it was parsed from and lives as long as that memory.</summary>
internal readonly struct Response
{
    /// <summary>The kind of response.</summary>
    public ResponseKind Kind { get; init; }

    /// <summary>The entry, JSON document or error text, depending on the request and <see cref="Kind"/>.</summary>
    public ReadOnlySequence<byte> Payload { get; init; }

    /// <summary>FETCH: the index to fetch next in the same segment.</summary>
    public long Next { get; init; }

    /// <summary>The error text after <c>ERR </c>, or empty if the response is not an error. Each call allocates a string.</summary>
    public string ErrorMessage => Kind == ResponseKind.Error ? Encoding.UTF8.GetString(Payload) : string.Empty;
}
