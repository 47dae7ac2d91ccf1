using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

/// <summary>The response to ACK, RELEASE and EXTEND, which identify delivered entries by their receipt tokens.</summary>
/// <param name="Done">The number of receipts that were applied, by this request or an earlier one.</param>
/// <param name="Late">The receipts that had no effect, because the entry was redelivered or the group was reset.</param>
internal sealed record SettledReceipts(int Done, IReadOnlyList<string> Late)
{
    /// <summary>Encodes the response, without the <c>OK </c> prefix.</summary>
    public byte[] ToBytes() => Encoding.ASCII.GetBytes(string.Join(' ', [Done.ToString(CultureInfo.InvariantCulture), .. Late]));

    /// <summary>Parses the response. Returns null if malformed.</summary>
    public static SettledReceipts? TryParse(ReadOnlySpan<byte> bytes)
    {
        string[] words = Encoding.ASCII.GetString(bytes).Split(' ');
        return int.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out int done)
            && !Array.Exists(words, string.IsNullOrEmpty)
            ? new SettledReceipts(done, words[1..])
            : null;
    }
}
