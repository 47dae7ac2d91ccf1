using System.Buffers;
using System.Globalization;
using System.Text;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Allocates a unique producer id.</summary>
    internal async Task<ProducerGrant> NewProducerAsync(CancellationToken cancellationToken)
    {
        byte[] text = await Submit(_pipeline.Rent().As(RequestKind.Producer), cancellationToken).AsJsonTask().ConfigureAwait(false);
        return ProducerGrant.TryParse(new ReadOnlySequence<byte>(text), out ProducerGrant grant)
            ? grant
            : throw new ProtocolViolationException("The broker's response to PRODUCER is malformed.");
    }

    /// <summary>
    /// Sends a serialized PRODUCE or APPEND request, and returns the offset of its first entry. Requests are sent in call order.
    /// </summary>
    /// <exception cref="WalrusException">The request failed. If the connection broke, the outcome is unknown.</exception>
    internal async Task<long> ProduceAsync(
        RequestKind kind, TopicName topic, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken)
    {
        if (kind == RequestKind.Append)
        {
            return (await AppendAsync(topic, frame, cancellationToken).ConfigureAwait(false)).Offset;
        }

        byte[] text = await Submit(_pipeline.Rent().AsFrame(kind, topic, frame), cancellationToken).AsJsonTask().ConfigureAwait(false);
        return long.TryParse(Encoding.ASCII.GetString(text), NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? offset
            : throw new ProtocolViolationException("The broker's response to PRODUCE is malformed.");
    }
}
