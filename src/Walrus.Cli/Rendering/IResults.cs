using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>Writes command results in one output format, without flushing.</summary>
internal interface IResults
{
    /// <summary>Reports a successful topic operation.</summary>
    void Done(string topic);

    /// <summary>Reports a successful node operation.</summary>
    void NodeDone(long node);

    /// <summary>Reports a successful cluster operation.</summary>
    void ClusterDone();

    /// <summary>Writes a GET result. Null means EMPTY.</summary>
    void Taken(string topic, ReadOnlyMemory<byte>? payload);

    /// <summary>Writes a FETCH result.</summary>
    void Fetched(LogEntry entry);

    /// <summary>Reports an EMPTY response to FETCH.</summary>
    void NotFetched(int segment, long index, int partition);

    /// <summary>Writes one entry of a sequential read. This is the hot path.</summary>
    void Entry(LogEntry entry);

    /// <summary>Writes a record that was read by offset.</summary>
    void Record(string topic, int partition, long offset, EntryData data);

    /// <summary>Writes a consumer group delivery. <paramref name="data"/> is null if only the value was requested.</summary>
    void Delivered(string topic, DeliveredEntry entry, EntryData? data = null);

    /// <summary>Writes the result of ACK, RELEASE or EXTEND.</summary>
    void Settled(SettledReceipts settled);

    void Topics(IReadOnlyList<TopicSummary> topics);
}
