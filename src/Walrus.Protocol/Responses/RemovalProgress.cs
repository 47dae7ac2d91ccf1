using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

/// <summary>The REMOVE response: <c>removed</c> or <c>draining N</c>.</summary>
/// <param name="IsRemoved">Whether the node has left the cluster.</param>
/// <param name="Left">The number of segment leaderships and replicas that remain on the node.</param>
internal readonly record struct RemovalProgress(bool IsRemoved, long Left)
{
    private const string RemovedWord = "removed";
    private const string DrainingWord = "draining ";

    // An upper bound for the payload's length: "draining " and 19 digits.
    private const int BytesMax = 32;

    /// <summary>The result for a node that has been removed.</summary>
    public static RemovalProgress Removed => new(IsRemoved: true, Left: 0);

    /// <summary>Creates the result for a node that is still draining.</summary>
    public static RemovalProgress Draining(long left) => new(IsRemoved: false, left);

    /// <summary>Formats the response, without the <c>OK </c> prefix.</summary>
    public override string ToString() => IsRemoved ? RemovedWord : DrainingWord + Left.ToString(CultureInfo.InvariantCulture);

    /// <summary>Encodes the response, without the <c>OK </c> prefix.</summary>
    public byte[] ToBytes() => Encoding.ASCII.GetBytes(ToString());

    /// <summary>Parses the payload after <c>OK </c>. Returns false if malformed.</summary>
    public static bool TryParse(in ReadOnlySequence<byte> payload, out RemovalProgress progress)
    {
        progress = Removed;
        if (payload.Length > BytesMax)
        {
            return false;
        }

        string text = Encoding.ASCII.GetString(payload);
        if (text == RemovedWord)
        {
            return true;
        }

        if (!text.StartsWith(DrainingWord, StringComparison.Ordinal)
            || !long.TryParse(text.AsSpan(DrainingWord.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long left))
        {
            return false;
        }

        progress = Draining(left);
        return true;
    }
}
