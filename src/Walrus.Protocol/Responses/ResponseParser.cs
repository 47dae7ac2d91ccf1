using System.Buffers;

namespace Walrus.Protocol;

/// <summary>
/// Parses responses without copying, and never throws on malformed input. The parser needs the request kind, because responses are
/// ambiguous: <c>OK 5 a</c> is the payload "5 a" for GET, but the next index 5 and the payload "a" for FETCH.
/// </summary>
internal static class ResponseParser
{
    // The number of leading bytes to examine. The longest prefix has 23 bytes: "OK ", a 19-digit index and a space.
    private const int HeadBytesMax = 32;

    /// <summary>Parses the body of the response to a request of kind <paramref name="asked"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The request kind is invalid.</exception>
    public static Response Parse(RequestKind asked, in ReadOnlySequence<byte> body)
    {
        int headBytes = (int)Math.Min(body.Length, HeadBytesMax);
        if (body.FirstSpan.Length >= headBytes)
        {
            return ParseHead(asked, body, body.FirstSpan[..headBytes]);
        }

        Span<byte> copy = stackalloc byte[HeadBytesMax];
        body.Slice(0, headBytes).CopyTo(copy);
        return ParseHead(asked, body, copy[..headBytes]);
    }

    private static Response ParseHead(RequestKind asked, in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head)
    {
        if (head.StartsWith(ResponseWords.ErrAndBlank))
        {
            return new Response { Kind = ResponseKind.Error, Payload = body.Slice(ResponseWords.ErrAndBlank.Length) };
        }

        return asked switch
        {
            RequestKind.Register or RequestKind.Put or RequestKind.Delete or RequestKind.Trim or RequestKind.Configure
                or RequestKind.SetDefaults
                or RequestKind.Remove or RequestKind.Drain or RequestKind.Undrain or RequestKind.Level or RequestKind.Auth
                or RequestKind.SetAccess or RequestKind.Restore or RequestKind.Producer or RequestKind.Produce or RequestKind.Append
                or RequestKind.AppendAt or RequestKind.Reject => ParseDone(body, head),
            RequestKind.Get or RequestKind.Take or RequestKind.Receive => ParseEntry(body, head),
            RequestKind.Ack or RequestKind.Release or RequestKind.Extend or RequestKind.Seek or RequestKind.Forget => ParseDone(body, head),
            RequestKind.Fetch or RequestKind.Read => ParseFetched(body, head),
            RequestKind.State or RequestKind.Metrics or RequestKind.Topics or RequestKind.Cluster or RequestKind.Describe
                or RequestKind.Defaults or RequestKind.Access or RequestKind.Save or RequestKind.Group or RequestKind.Groups =>
                    ParseJson(body, head),
            _ when AdminCommands.Contains(asked) => ParseJson(body, head),
            _ => throw new ArgumentOutOfRangeException(nameof(asked), asked, "Unknown kind of request."),
        };
    }

    private static bool IsEmpty(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head) =>
        body.Length == head.Length && head.SequenceEqual(ResponseWords.Empty);

    private static Response ParseDone(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head)
    {
        if (body.Length == ResponseWords.Ok.Length && head.SequenceEqual(ResponseWords.Ok))
        {
            return new Response { Kind = ResponseKind.Ok };
        }

        // Also accept a payload after OK, because the original Walrus documents "OK [payload]" for every successful response.
        return head.StartsWith(ResponseWords.OkAndBlank)
            ? new Response { Kind = ResponseKind.Ok, Payload = body.Slice(ResponseWords.OkAndBlank.Length) }
            : default;
    }

    private static Response ParseEntry(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head) =>
        IsEmpty(body, head) ? new Response { Kind = ResponseKind.Empty } : ParseDone(body, head);

    private static Response ParseFetched(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head)
    {
        if (IsEmpty(body, head))
        {
            return new Response { Kind = ResponseKind.Empty };
        }

        if (!head.StartsWith(ResponseWords.OkAndBlank))
        {
            return default;
        }

        ReadOnlySpan<byte> rest = head[ResponseWords.OkAndBlank.Length..];
        int blank = rest.IndexOf((byte)' ');
        if (blank < 0 || !RequestParser.TryNumber(rest[..blank], long.MaxValue, out long next))
        {
            return default;
        }

        return new Response
        {
            Kind = ResponseKind.Ok,
            Next = next,
            Payload = body.Slice(ResponseWords.OkAndBlank.Length + blank + 1),
        };
    }

    private static Response ParseJson(in ReadOnlySequence<byte> body, ReadOnlySpan<byte> head) =>
        head.StartsWith((byte)'{') ? new Response { Kind = ResponseKind.Ok, Payload = body } : default;
}
