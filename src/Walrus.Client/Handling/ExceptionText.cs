using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Describes a handler's exception for a dead letter, which has room for little text.</summary>
internal static class ExceptionText
{
    private const int OuterBytesMax = 160;
    private const int InnerFrames = 3;

    /// <summary>The innermost message names the cause, so a long outer one must not displace it.</summary>
    public static string MessageOf(Exception failure)
    {
        string cause = failure.GetBaseException().Message;
        int at = failure.Message.IndexOf(cause, StringComparison.Ordinal);
        return at is >= 0 and <= OuterBytesMax ? failure.Message : $"{GroupRequest.Truncate(failure.Message, OuterBytesMax)} ({cause})";
    }

    /// <summary>Starts with the first frames of the innermost exception.</summary>
    public static string? StackOf(Exception failure)
    {
        Exception cause = failure.GetBaseException();
        if (cause == failure || cause.StackTrace is not { } inner)
        {
            return failure.StackTrace;
        }

        return $"{string.Join('\n', inner.Split('\n').Take(InnerFrames))}\n   --- {cause.GetType()} ends here ---\n{failure.StackTrace}";
    }
}
