using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Walrus.Cli.Terminal;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Rendering;

/// <summary>
/// Writes results as one JSON object per line; docs/internals/formats/cli-json.md lists the fields. STATE and METRICS responses are passed
/// through unchanged.
/// </summary>
#pragma warning disable CA1001 // A JSON writer over a buffer in memory holds nothing to release.
internal sealed class JsonResults : IResults
#pragma warning restore CA1001
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly ByteOutput _output;
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Utf8JsonWriter _json;

    public JsonResults(ByteOutput output)
    {
        _output = output;
        _json = new Utf8JsonWriter(_line, Options);
    }

    /// <inheritdoc/>
    public void Done(string topic) => WriteObject(json =>
    {
        json.WriteBoolean("ok"u8, value: true);
        json.WriteString("topic"u8, topic);
    });

    /// <inheritdoc/>
    public void NodeDone(long node) => WriteObject(json =>
    {
        json.WriteBoolean("ok"u8, value: true);
        json.WriteNumber("node"u8, node);
    });

    /// <inheritdoc/>
    public void ClusterDone() => WriteObject(json => json.WriteBoolean("ok"u8, value: true));

    /// <inheritdoc/>
    public void Taken(string topic, ReadOnlyMemory<byte>? payload) => WriteObject(json =>
    {
        json.WriteString("topic"u8, topic);
        WriteValue(json, payload);
    });

    /// <inheritdoc/>
    public void Fetched(LogEntry entry) => WriteObject(json =>
    {
        WritePlace(json, entry.Partition, entry.Segment, entry.Index);
        WriteValue(json, entry.Payload);
    });

    /// <inheritdoc/>
    public void NotFetched(int segment, long index, int partition) => WriteObject(json =>
    {
        WritePlace(json, partition, segment, index);
        WriteValue(json, payload: null);
    });

    /// <inheritdoc/>
    public void Entry(LogEntry entry)
    {
        _json.WriteStartObject();
        WritePlace(_json, entry.Partition, entry.Segment, entry.Index);
        _json.WriteNumber("offset"u8, entry.Offset);
        WriteData(_json, entry.Data);
        EndLine();
    }

    /// <inheritdoc/>
    public void Record(string topic, int partition, long offset, EntryData data)
    {
        _json.WriteStartObject();
        _json.WriteString("topic"u8, topic);
        _json.WriteNumber("partition"u8, partition);
        _json.WriteNumber("offset"u8, offset);
        WriteData(_json, data);
        EndLine();
    }

    /// <inheritdoc/>
    public void Delivered(string topic, DeliveredEntry entry, EntryData? data = null) => WriteObject(json =>
    {
        json.WriteString("topic"u8, topic);
        json.WriteNumber("partition"u8, entry.Partition);
        json.WriteNumber("offset"u8, entry.Offset);
        json.WriteNumber("count"u8, entry.Count);
        if (entry.Receipt != DeliveredEntry.NoReceipt)
        {
            json.WriteString("receipt"u8, entry.Receipt);
        }

        if (data is null)
        {
            WriteValue(json, entry.Payload);
        }
        else
        {
            WriteData(json, data);
        }
    });

    /// <inheritdoc/>
    public void Settled(SettledReceipts settled) => WriteObject(json =>
    {
        json.WriteBoolean("ok"u8, value: true);
        json.WriteNumber("done"u8, settled.Done);
        json.WriteStartArray("late"u8);
        foreach (var late in settled.Late)
        {
            json.WriteStringValue(late);
        }

        json.WriteEndArray();
    });

    /// <inheritdoc/>
    public void Topics(IReadOnlyList<TopicSummary> topics)
    {
        foreach (var topic in topics)
        {
            WriteObject(json =>
            {
                json.WriteString("topic"u8, topic.Name);
                json.WriteNumber("partitions"u8, topic.Partitions);
            });
        }
    }

    /// <summary>Writes one JSON object on its own line. <paramref name="fields"/> writes the object's properties.</summary>
    public void WriteObject(Action<Utf8JsonWriter> fields)
    {
        _json.WriteStartObject();
        fields(_json);
        EndLine();
    }

    /// <summary>Writes a number or null.</summary>
    public static void WriteNumber(Utf8JsonWriter json, string name, long? value)
    {
        if (value is { } number)
        {
            json.WriteNumber(name, number);
        }
        else
        {
            json.WriteNull(name);
        }
    }

    private static void WritePlace(Utf8JsonWriter json, int partition, int segment, long index)
    {
        json.WriteNumber("partition"u8, partition);
        json.WriteNumber("segment"u8, segment);
        json.WriteNumber("index"u8, index);
    }

    private static void WriteData(Utf8JsonWriter json, EntryData data)
    {
        WriteValue(json, data.Value);
        WriteBytes(json, "key", data.Key);
        json.WriteStartArray("headers"u8);
        foreach (var (name, value) in data.Headers)
        {
            json.WriteStartObject();
            json.WriteString("name"u8, name);
            WriteBytes(json, "value", value);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        WriteNumber(json, "timestamp", data.Timestamp?.UnixMilliseconds);
        if (data.Time is { } time)
        {
            json.WriteString("time"u8, time);
        }
    }

    private static void WriteValue(Utf8JsonWriter json, ReadOnlyMemory<byte>? payload) => WriteBytes(json, "value", payload);

    /// <summary>Writes valid UTF-8 as a string, and other bytes in a field with the suffix <c>_base64</c>.</summary>
    private static void WriteBytes(Utf8JsonWriter json, string name, ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is not { } some)
        {
            json.WriteNull(name);
        }
        else if (Utf8.IsValid(some.Span))
        {
            json.WriteString(name, some.Span);
        }
        else
        {
            json.WriteBase64String(name + "_base64", some.Span);
        }
    }

    private void EndLine()
    {
        _json.WriteEndObject();
        _json.Flush();
        _output.WriteLine(_line.WrittenSpan);
        _line.ResetWrittenCount();
        _json.Reset();
    }
}
