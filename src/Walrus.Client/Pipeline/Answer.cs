using System.Buffers;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>A response that owns its payload. It is never <see cref="ResponseKind.Malformed"/>.</summary>
internal readonly record struct Answer(ResponseKind Kind, byte[] Payload, long Next, string ErrorMessage)
{
    /// <summary>Copies the payload out of the receive buffer. This is the only copy on the receive path.</summary>
    public static Answer From(in Response response) => new(
        response.Kind,
        response.Kind == ResponseKind.Ok && !response.Payload.IsEmpty ? response.Payload.ToArray() : [],
        response.Next,
        response.ErrorMessage);
}
