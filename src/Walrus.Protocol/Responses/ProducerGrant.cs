using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

/// <summary>The response to PRODUCER, after <c>OK </c>: a unique producer ID and its initial epoch.</summary>
internal readonly record struct ProducerGrant(ProducerId Id, ProducerEpoch Epoch)
{
    // An upper bound for the payload's length: a 19-digit ID, a space and a 5-digit epoch.
    private const int BytesMax = 32;

    /// <summary>Formats the response, without the <c>OK </c> prefix.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Id} {Epoch}");

    /// <summary>Encodes the response, without the <c>OK </c> prefix.</summary>
    public byte[] ToBytes() => Encoding.ASCII.GetBytes(ToString());

    /// <summary>Parses the payload after <c>OK </c>. Returns false if malformed.</summary>
    public static bool TryParse(in ReadOnlySequence<byte> payload, out ProducerGrant grant)
    {
        grant = default;
        if (payload.Length > BytesMax)
        {
            return false;
        }

        string[] words = Encoding.ASCII.GetString(payload).Split(' ');
        if (words.Length != 2
            || !long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out long id) || id < 1
            || !short.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out short epoch))
        {
            return false;
        }

        grant = new ProducerGrant(new ProducerId(id), new ProducerEpoch(epoch));
        return true;
    }
}
