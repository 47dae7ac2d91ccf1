using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Walrus.Broker.Memory;
using Walrus.Broker.Results;
using Walrus.Broker.Telemetry;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>A native response that has not been written yet. It owns or retains its buffers until then.</summary>
internal readonly struct Reply
{
    private readonly Form _form;
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly object? _more; // The error message, the JSON, the delivered records, or the owner of the buffer.
    private readonly long _number; // FETCH: the next record's index. READ: the segment's base offset. TAKE, RECEIVE: the size in bytes.

    private Reply(Form form, ReadOnlyMemory<byte> bytes = default, object? more = null, long number = 0)
    {
        _form = form;
        _bytes = bytes;
        _more = more;
        _number = number;
    }

    private enum Form : byte
    {
        Ok,
        Entry,
        Fetched,
        Delivered,
        Json,
        Empty,
        Error,
        Disconnect,
    }

    public static Reply Ok => new(Form.Ok);

    public static Reply Empty => new(Form.Empty);

    /// <summary>Closes the connection instead of responding.</summary>
    public static Reply Disconnect => new(Form.Disconnect);

    public bool IsDisconnect => _form == Form.Disconnect;

    public ReplyOutcome Outcome => _form switch
    {
        Form.Empty => ReplyOutcome.Empty,
        Form.Error or Form.Disconnect => ReplyOutcome.Error,
        _ => ReplyOutcome.Ok,
    };

    /// <summary>The approximate memory that the response holds, in bytes.</summary>
    public int Bytes => FrameLimits.ReplyBytesMin + _form switch
    {
        Form.Delivered => (int)_number,
        Form.Json => ((MeasuredBytes)_more!).Length,
        Form.Error => ((string)_more!).Length * sizeof(char),
        _ => _bytes.Length,
    };

    /// <summary>
    /// The owner of a very large delivery, which holds a permit of <see cref="LargeReads"/>. <see cref="WriteTo"/> does not dispose it: the
    /// caller does, once the response is sent.
    /// </summary>
    public IDisposable? LargeLender => _form == Form.Delivered && _number > LargeReads.OrdinaryBytesMax ? ((Delivery)_more!).Lender : null;

    public static Reply Entry(ReadOnlyMemory<byte> payload) => new(Form.Entry, payload);

    public static Reply Fetched(long next, ReadOnlyMemory<byte> payload) => new(Form.Fetched, payload, number: next);

    /// <summary>The READ response, <c>OK base batches</c>. The pooled buffer is released after writing.</summary>
    public static Reply Batches(Offset segmentBase, ReadOnlyMemory<byte> batches, PooledValues? pooled) =>
        new(Form.Fetched, batches, pooled, segmentBase.Value);

    /// <summary>The TAKE or RECEIVE response. <paramref name="lender"/> owns the payloads and is disposed after writing.</summary>
    public static Reply Delivered(IReadOnlyList<DeliveredEntry> entries, IDisposable lender) =>
        new(Form.Delivered, more: new Delivery(entries, lender), number: DeliveredEntries.Measure(entries));

    /// <summary>A bare JSON response, without the <c>OK</c> prefix.</summary>
    public static Reply Json(MeasuredBytes utf8) => new(Form.Json, more: utf8);

    /// <summary>An <c>ERR</c> response. Line breaks in the message become spaces.</summary>
    public static Reply Error(string message) => new(Form.Error, more: message.ReplaceLineEndings(" "));

    public static Reply Json<T>(T document, JsonTypeInfo<T> type) => Json(MeasuredBytes.OfJson(document, type));

    /// <summary>Encodes an error as <c>ERR</c>, and null as <c>OK</c>.</summary>
    public static Reply Of(BrokerError? error) => error is null ? Ok : Error(error.Message);

    public static async ValueTask<Reply> OfAsync(ValueTask<BrokerError?> operation) => Of(await operation);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Reply> OfAsync<T>(ValueTask<Result<T>> operation, Func<T, Reply> encode)
    {
        Result<T> result = await operation;
        return result.Error is { } error ? Of(error) : encode(result.Value);
    }

    public static ValueTask<Reply> JsonAsync<T>(ValueTask<Result<T>> operation, JsonTypeInfo<T> type) =>
        OfAsync(operation, document => Json(document, type));

    /// <summary>Writes the frame and releases the pooled buffers. Call it only once.</summary>
    public void WriteTo(IBufferWriter<byte> output)
    {
        switch (_form)
        {
            case Form.Ok:
                ResponseWriter.WriteOk(output);
                break;
            case Form.Entry:
                ResponseWriter.WriteEntry(output, _bytes.Span);
                break;
            case Form.Fetched:
                ResponseWriter.WriteFetched(output, _number, _bytes.Span);
                (_more as PooledValues)?.Release();
                break;
            case Form.Delivered:
                Delivery delivery = (Delivery)_more!;
                using (LargeLender is null ? delivery : null)
                {
                    ResponseWriter.WriteDelivered(output, delivery.Entries);
                }

                break;
            case Form.Json:
                ResponseWriter.WriteJson(output, ((MeasuredBytes)_more!).Bytes.Span);
                break;
            case Form.Empty:
                ResponseWriter.WriteEmpty(output);
                break;
            default:
                ResponseWriter.WriteError(output, (string)_more!);
                break;
        }
    }

    private sealed record Delivery(IReadOnlyList<DeliveredEntry> Entries, IDisposable Lender) : IDisposable
    {
        public void Dispose() => Lender.Dispose();
    }
}
