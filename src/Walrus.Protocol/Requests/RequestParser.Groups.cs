using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

internal static partial class RequestParser
{
    // The maximum size of a group command's arguments: the topic, the group, the numbers, the receipt tokens and the escaped texts.
    private const int GroupBytesMax = 1_024
        + (QueueLimits.ReceiptsMax * (QueueLimits.ReceiptCharsMax + 1))
        + (3 * (GroupRequest.ReasonBytesMax + GroupRequest.ErrorBytesMax));

    /// <summary>Parses the space-separated arguments of a group command.</summary>
    private static Request ParseGroup(RequestKind kind, in ReadOnlySequence<byte> arguments, TopicNameCache? names)
    {
        ReadOnlySequence<byte> kept = arguments.Length > GroupBytesMax ? arguments.Slice(0, GroupBytesMax) : arguments;
        string[] words = Encoding.UTF8.GetString(kept).TrimEnd(' ').Split(' ');
        byte[] topicBytes = Encoding.UTF8.GetBytes(words[0]);
        if (topicBytes.Length == 0)
        {
            return Request.Rejected(ErrorTexts.RequiresTopic(kind));
        }

        string group = words.ElementAtOrDefault(1) ?? "";
        if (kind != RequestKind.Groups && (group.Length == 0 || Missing(kind, words) is not null))
        {
            return Request.Rejected(group.Length == 0 ? GroupErrors.RequiresGroup(kind) : Missing(kind, words)!);
        }

        if (!TryName(topicBytes, names, out TopicName topic) || topic.IsReserved)
        {
            return Request.Rejected(ErrorTexts.InvalidTopicName(topicBytes));
        }

        CursorName name = default;
        if (kind != RequestKind.Groups
            && (!CursorName.TryParse(group, out name) || group.StartsWith("__walrus_", StringComparison.Ordinal)))
        {
            return Request.Rejected(GroupErrors.InvalidGroupName(group));
        }

        (GroupRequest? request, string? error) =
            Read(kind, new GroupRequest { Group = name }, words.AsSpan(Math.Min(words.Length, kind == RequestKind.Groups ? 1 : 2)));
        error ??= arguments.Length > kept.Length ? GroupErrors.TooManyReceipts : null;
        return error is null ? new Request { Kind = kind, Topic = topic, Group = request } : Request.Rejected(error);
    }

    private static string? Missing(RequestKind kind, string[] words)
    {
        bool hasThird = words.Length > 2 && words[2].Length > 0;
        return kind switch
        {
            RequestKind.Receive or RequestKind.Extend when !hasThird => GroupErrors.RequiresVisibility(kind),
            RequestKind.Ack or RequestKind.Release or RequestKind.Reject when !hasThird => GroupErrors.RequiresReceipt(kind),
            RequestKind.Extend when words.Length < 4 || words[3].Length == 0 => GroupErrors.RequiresReceipt(kind),
            RequestKind.Seek when !hasThird => GroupErrors.RequiresPlace,
            _ => null,
        };
    }

    private static (GroupRequest? Request, string? Error) Read(RequestKind kind, GroupRequest request, ReadOnlySpan<string> words)
    {
        if (kind is RequestKind.Receive or RequestKind.Extend)
        {
            if (!TryTime(words[0], QueueLimits.VisibilityMin, QueueLimits.VisibilityMax, out TimeSpan visibility))
            {
                return (null, GroupErrors.InvalidVisibility);
            }

            request = request with { Visibility = visibility };
            words = words[1..];
        }

        if (kind is RequestKind.Reject or RequestKind.Release)
        {
            request = request with { Reason = TakeText(ref words, GroupRequest.ReasonPrefix, GroupRequest.ReasonBytesMax) };
            request = request with { Error = TakeText(ref words, GroupRequest.ErrorPrefix, GroupRequest.ErrorBytesMax) };
        }

        if (kind == RequestKind.Release && words is [_, .., GroupRequest.UnusedWord])
        {
            request = request with { IsUnused = true };
            words = words[..^1];
        }
        else if (kind == RequestKind.Release
            && words is [_, .., var option] && option.StartsWith(GroupRequest.DelayPrefix, StringComparison.Ordinal))
        {
            if (!TryTime(option[GroupRequest.DelayPrefix.Length..], TimeSpan.Zero, QueueLimits.VisibilityMax, out TimeSpan delay))
            {
                return (null, GroupErrors.InvalidDelay);
            }

            request = request with { Delay = delay };
            words = words[..^1];
        }

        if (kind == RequestKind.Extend && words is [_, .., GroupRequest.AloneWord])
        {
            request = request with { RunsAlone = true };
            words = words[..^1];
        }

        return kind switch
        {
            RequestKind.Take or RequestKind.Receive => ReadBounds(kind, request, words),
            RequestKind.Ack or RequestKind.Release or RequestKind.Reject or RequestKind.Extend => ReadReceipts(request, words),
            RequestKind.Seek => ReadPlace(request, words),
            _ => words.Length == 0 ? (request, null) : (null, ErrorTexts.TooManyArguments(kind)),
        };
    }

    private static (GroupRequest? Request, string? Error) ReadBounds(RequestKind kind, GroupRequest request, ReadOnlySpan<string> words)
    {
        if (words is [_, _, GroupRequest.WholeWord])
        {
            request = request with { IsWhole = true };
        }
        else if (kind == RequestKind.Receive && words is [_, _, GroupRequest.WholeWord, GroupRequest.KeepWord])
        {
            request = request with { IsWhole = true, KeepsExhausted = true };
        }
        else if (kind == RequestKind.Receive && words is [_, _, GroupRequest.WholeWord, GroupRequest.KeepWord, GroupRequest.IsolateWord])
        {
            request = request with { IsWhole = true, KeepsExhausted = true, IsolatesSuspects = true };
        }
        else if (words.Length > 2)
        {
            return (null, ErrorTexts.TooManyArguments(kind));
        }

        if (words.Length > 0)
        {
            if (!TryNumber(words[0], QueueLimits.EntriesMax, out long max) || max == 0)
            {
                return (null, GroupErrors.InvalidEntryCount);
            }

            request = request with { EntriesMax = (int)max };
        }

        if (words.Length > 1)
        {
            if (!TryTime(words[1], TimeSpan.Zero, QueueLimits.WaitMax, out TimeSpan wait))
            {
                return (null, GroupErrors.InvalidWait);
            }

            request = request with { Wait = wait };
        }

        return (request, null);
    }

    private static (GroupRequest? Request, string? Error) ReadReceipts(GroupRequest request, ReadOnlySpan<string> words)
    {
        if (words.Length > QueueLimits.ReceiptsMax)
        {
            return (null, GroupErrors.TooManyReceipts);
        }

        foreach (string word in words)
        {
            if (word.Length is 0 or > QueueLimits.ReceiptCharsMax)
            {
                return (null, GroupErrors.InvalidReceipt(word));
            }
        }

        return (request with { Receipts = words.ToArray() }, null);
    }

    private static (GroupRequest? Request, string? Error) ReadPlace(GroupRequest request, ReadOnlySpan<string> words)
    {
        if (words.Length > 2)
        {
            return (null, ErrorTexts.TooManyArguments(RequestKind.Seek));
        }

        long offset = 0;
        SeekPlace? place = words[0] switch
        {
            "start" => SeekPlace.Start,
            "end" => SeekPlace.End,
            _ => TryNumber(words[0], Offset.NumberMax, out offset) ? SeekPlace.Offset : null,
        };
        long partition = 0;
        return place is not { } found ? (null, GroupErrors.InvalidPlace)
            : words.Length > 1 && !TryNumber(words[1], int.MaxValue, out partition) ? (null, GroupErrors.SeekRequiresNumericPartition)
            : (request with { Place = found, Offset = offset, Partition = words.Length > 1 ? (int)partition : null }, null);
    }

    /// <summary>Removes the last word if it has the prefix, and returns its text. An empty text is null.</summary>
    private static string? TakeText(ref ReadOnlySpan<string> words, string prefix, int bytesMax)
    {
        if (words is not [_, .., var last] || !last.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        words = words[..^1];
        string text = Uri.UnescapeDataString(last[prefix.Length..]);
        return text.Length == 0 ? null : GroupRequest.Truncate(text, bytesMax);
    }

    private static bool TryTime(string word, TimeSpan min, TimeSpan max, out TimeSpan time)
    {
        bool isNumber = TryNumber(word, (long)max.TotalMilliseconds, out long milliseconds);
        time = TimeSpan.FromMilliseconds(milliseconds);
        return isNumber && time >= min;
    }

    private static bool TryNumber(string word, long max, out long number) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= max;
}
