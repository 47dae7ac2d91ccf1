namespace Walrus.Protocol;

/// <summary>The stable error messages of APPEND and READ, without the <c>ERR </c> prefix.</summary>
internal static class BatchTexts
{
    /// <summary>The error for an APPEND request that lacks its partition or batch argument.</summary>
    public const string AppendRequiresAll = "APPEND requires a partition and a batch";

    /// <summary>The APPEND partition is neither a number nor <c>-</c>.</summary>
    public const string AppendRequiresPartition = "APPEND requires a numeric partition, or -";

    /// <summary>The error for a READ request with missing arguments.</summary>
    public const string ReadRequiresAll = "READ requires a partition, a segment, an index and a number of bytes";

    /// <summary>A READ argument is not a number in its valid range.</summary>
    public const string ReadRequiresNumbers = "READ requires numbers: partition, segment, index, bytes, and the topic's id";

    private const string InvalidStart = "invalid batch: ";

    /// <summary>The APPEND batch failed validation.</summary>
    public static string Invalid(string why) => InvalidStart + why;
}
