namespace Walrus.Protocol;

/// <summary>The errors of APPEND and READ, without the <c>ERR </c>; as <see cref="ErrorTexts"/>, they never change.</summary>
public static class BatchTexts
{
    /// <summary>APPEND that ends before its batch.</summary>
    public const string AppendRequiresAll = "APPEND requires a partition and a batch";

    /// <summary>APPEND whose partition is neither a number nor <c>-</c>.</summary>
    public const string AppendRequiresPartition = "APPEND requires a numeric partition, or -";

    /// <summary>READ that ends too early.</summary>
    public const string ReadRequiresAll = "READ requires a partition, a segment, an index and a number of bytes";

    /// <summary>READ with something else where a number has to be, or one out of its range.</summary>
    public const string ReadRequiresNumbers = "READ requires numbers: partition, segment, index, bytes, and the topic's id";

    private const string InvalidStart = "invalid batch: ";

    /// <summary>The batch of an APPEND was not taken.</summary>
    public static string Invalid(string why) => InvalidStart + why;
}
