using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

internal static partial class RequestWriter
{
    /// <summary>Writes a consumer group request.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="kind"/> is not a consumer group command.</exception>
    public static void WriteGroup(IBufferWriter<byte> output, RequestKind kind, TopicName topic, GroupRequest group)
    {
        ArgumentNullException.ThrowIfNull(group);
        List<string> words = kind == RequestKind.Groups ? [] : [group.Group.Value];
        switch (kind)
        {
            case RequestKind.Take:
                words.AddRange([Number(group.EntriesMax), Milliseconds(group.Wait)]);
                break;
            case RequestKind.Receive:
                words.AddRange([Milliseconds(group.Visibility), Number(group.EntriesMax), Milliseconds(group.Wait)]);
                break;
            case RequestKind.Ack or RequestKind.Release or RequestKind.Reject:
                words.AddRange(group.Receipts);
                break;
            case RequestKind.Extend:
                words.AddRange([Milliseconds(group.Visibility), .. group.Receipts]);
                break;
            case RequestKind.Seek:
                words.Add(group.Place switch { SeekPlace.Start => "start", SeekPlace.End => "end", _ => Number(group.Offset) });
                words.AddRange(group.Partition is { } partition ? [Number(partition)] : []);
                break;
            case RequestKind.Group or RequestKind.Groups or RequestKind.Forget:
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(kind), kind, "The request kind is not a consumer group command.");
        }

        words.AddRange(group.IsWhole ? [GroupRequest.WholeWord] : []);
        words.AddRange(group.KeepsExhausted ? [GroupRequest.KeepWord] : []);
        words.AddRange(group.IsolatesSuspects ? [GroupRequest.IsolateWord] : []);
        words.AddRange(group.RunsAlone ? [GroupRequest.AloneWord] : []);
        words.AddRange(group.Delay is { } delay ? [GroupRequest.DelayPrefix + Milliseconds(delay)] : []);
        words.AddRange(group.IsUnused ? [GroupRequest.UnusedWord] : []);
        words.AddRange(group.Error is { } error ? [GroupRequest.ErrorPrefix + Escape(error, GroupRequest.ErrorBytesMax)] : []);
        words.AddRange(group.Reason is { } reason ? [GroupRequest.ReasonPrefix + Escape(reason, GroupRequest.ReasonBytesMax)] : []);
        Write(output, Encoding.ASCII.GetBytes(RequestKinds.WordOf(kind)), topic, Encoding.UTF8.GetBytes(string.Join(' ', words)));
    }

    private static string Escape(string text, int bytesMax) => Uri.EscapeDataString(GroupRequest.Truncate(text, bytesMax));

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Milliseconds(TimeSpan time) => Number((long)time.TotalMilliseconds);
}
