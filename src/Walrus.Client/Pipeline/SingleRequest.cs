using System.Buffers;
using System.Threading.Tasks.Sources;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// A pooled single-frame request that backs its own <see cref="ValueTask"/>, so a steady-state PUT does not allocate. It copies a PUT's
/// payload. After a failure, the socket may still be reading a <see cref="BorrowedFrame"/>.
/// </summary>
internal sealed class SingleRequest :
    PendingRequest,
    IValueTaskSource,
    IValueTaskSource<ReadOnlyMemory<byte>?>,
    IValueTaskSource<FetchedEntry?>,
    IValueTaskSource<byte[]>
{
    /// <summary>
    /// A frame of at least this size is sent directly from the caller's memory. Smaller frames are copied, so that several fit into one
    /// socket write.
    /// </summary>
    private const int BorrowedFrameBytesMin = 32 * 1024;

    private readonly RequestPool _pool;
    private ManualResetValueTaskSourceCore<Answer> _core = new() { RunContinuationsAsynchronously = true };
    private CancellationTokenRegistration _registration;
    private ReadOnlyMemory<byte> _payload;
    private byte[]? _rented;
    private string? _text;
    private int _textBytes;
    private long _index;
    private int _segmentOrPartitions;
    private int _partition;
    private int _bytesMax;
    private bool _skipsHidden;
    private bool _readsUncommitted;
    private bool _readsRetries;
    private TopicId _topicId;
    private bool _isForced;
    private GroupRequest? _group;
    private bool _isWritten;
    private Answer _answer;
    private Exception? _failure;

    public SingleRequest(RequestPool pool) => _pool = pool;

    public override bool IsWritten => _isWritten;

    public override ReadOnlyMemory<byte> BorrowedFrame =>
        Kind == RequestKind.Produce && _payload.Length >= BorrowedFrameBytesMin ? _payload : default;

    /// <summary>Configures a request whose only argument is the topic.</summary>
    public SingleRequest As(RequestKind kind, TopicName topic = default)
    {
        Kind = kind;
        Topic = topic;
        return this;
    }

    public SingleRequest AsRegister(TopicName topic, int partitions)
    {
        _segmentOrPartitions = partitions;
        return As(RequestKind.Register, topic);
    }

    public SingleRequest AsPut(TopicName topic, ReadOnlyMemory<byte> payload)
    {
        _rented = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(_rented);
        _payload = _rented.AsMemory(0, payload.Length);
        return As(RequestKind.Put, topic);
    }

    public SingleRequest AsPut(TopicName topic, string text, int textBytes)
    {
        _text = text;
        _textBytes = textBytes;
        return As(RequestKind.Put, topic);
    }

    /// <summary>Configures a request from a serialized frame, so that every attempt sends identical bytes.</summary>
    public SingleRequest AsFrame(RequestKind kind, TopicName topic, ReadOnlyMemory<byte> frame)
    {
        _payload = frame;
        return As(kind, topic);
    }

    public SingleRequest AsRead(in BlockRequest request)
    {
        (_bytesMax, _skipsHidden, _readsUncommitted) = (request.BytesMax, request.SkipsHidden, request.ReadsUncommitted);
        _readsRetries = request.ReadsRetries;
        _ = AsFetch(request.Topic, request.Id, request.Segment, request.Index, request.Partition);
        return As(RequestKind.Read, request.Topic);
    }

    public SingleRequest AsFetch(TopicName topic, TopicId id, SegmentNumber segment, long index, int partition)
    {
        _segmentOrPartitions = segment.Value;
        _index = index;
        _partition = partition;
        _topicId = id;
        return As(RequestKind.Fetch, topic);
    }

    public SingleRequest AsTrim(TopicName topic, SegmentNumber first, int partition, long index = 0)
    {
        _index = index;
        _segmentOrPartitions = first.Value;
        _partition = partition;
        return As(RequestKind.Trim, topic);
    }

    /// <summary>Sets this request up as CONFIGURE or DEFAULTS, to change a topic's settings or the cluster's defaults.</summary>
    public SingleRequest AsChange(RequestKind kind, TopicName topic, SettingsPatch patch)
    {
        _payload = SettingsPatchJson.Write(patch);
        return As(kind, topic);
    }

    /// <summary>Sets this request up as a command for one node: REMOVE, DRAIN or UNDRAIN.</summary>
    public SingleRequest AsNode(RequestKind kind, NodeId node, bool isForced = false)
    {
        _index = node.Value;
        _isForced = isForced;
        return As(kind);
    }

    public SingleRequest AsLevel(FormatLevel level)
    {
        _index = level.Value;
        return As(RequestKind.Level);
    }

    /// <summary>Sets this request up as an ACCESS command that changes users or grants, and serializes its frame.</summary>
    public SingleRequest AsAccess(AccessPatch change)
    {
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteSetAccess(frame, change);
        _payload = frame.WrittenMemory;
        return As(RequestKind.SetAccess);
    }

    /// <summary>Configures a consumer group request.</summary>
    public SingleRequest AsGroup(RequestKind kind, TopicName topic, GroupRequest group)
    {
        _group = group;
        return As(kind, topic);
    }

    /// <summary>Stores the cancellation registration. Called once, after submission and before the task is returned.</summary>
    public void Watch(CancellationTokenRegistration registration) => _registration = registration;

    public ValueTask AsTask() => new(this, _core.Version);

    public ValueTask<ReadOnlyMemory<byte>?> AsEntryTask() => new(this, _core.Version);

    public ValueTask<FetchedEntry?> AsFetchedTask() => new(this, _core.Version);

    public ValueTask<byte[]> AsJsonTask() => new(this, _core.Version);

    public override void Publish()
    {
        if (_failure is not null)
        {
            _core.SetException(_failure);
        }
        else
        {
            _core.SetResult(_answer);
        }
    }

    void IValueTaskSource.GetResult(short token) => TakeAnswer(token);

    ReadOnlyMemory<byte>? IValueTaskSource<ReadOnlyMemory<byte>?>.GetResult(short token)
    {
        Answer answer = TakeAnswer(token);
        // Keep the explicit nullable default: a plain null would convert to an empty ReadOnlyMemory, which looks like an empty entry.
        return answer.Kind == ResponseKind.Empty ? default(ReadOnlyMemory<byte>?) : new ReadOnlyMemory<byte>(answer.Payload);
    }

    FetchedEntry? IValueTaskSource<FetchedEntry?>.GetResult(short token)
    {
        Answer answer = TakeAnswer(token);
        return answer.Kind == ResponseKind.Empty ? null : new FetchedEntry(answer.Next, answer.Payload);
    }

    byte[] IValueTaskSource<byte[]>.GetResult(short token) => TakeAnswer(token).Payload;

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    ValueTaskSourceStatus IValueTaskSource<ReadOnlyMemory<byte>?>.GetStatus(short token) => _core.GetStatus(token);

    ValueTaskSourceStatus IValueTaskSource<FetchedEntry?>.GetStatus(short token) => _core.GetStatus(token);

    ValueTaskSourceStatus IValueTaskSource<byte[]>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    void IValueTaskSource<ReadOnlyMemory<byte>?>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    void IValueTaskSource<FetchedEntry?>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    void IValueTaskSource<byte[]>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    protected override void WriteFrame(FrameBuffer output)
    {
        _isWritten = true;
        switch (Kind)
        {
            case RequestKind.Put when _text is not null:
                RequestWriter.WritePut(output, Topic, _text, _textBytes);
                break;
            case RequestKind.Put:
                RequestWriter.WritePut(output, Topic, _payload.Span);
                break;
            case RequestKind.Produce when !BorrowedFrame.IsEmpty:
                break;
            case RequestKind.Produce or RequestKind.Append or RequestKind.SetAccess or RequestKind.Save
                or (>= RequestKind.Restore and not RequestKind.Reject):
                _payload.Span.CopyTo(output.GetSpan(_payload.Length));
                output.Advance(_payload.Length);
                break;
            case RequestKind.Get:
                RequestWriter.WriteGet(output, Topic);
                break;
            case RequestKind.Fetch:
                RequestWriter.WriteFetch(output, Topic, new SegmentNumber(_segmentOrPartitions), _index, _partition, _topicId);
                break;
            case RequestKind.Read when _readsUncommitted:
                RequestWriter.WriteReadUncommitted(
                    output, Topic, _partition, new SegmentNumber(_segmentOrPartitions), _index, _bytesMax, _topicId);
                break;
            case RequestKind.Read when _readsRetries:
                RequestWriter.WriteReadWithRetries(
                    output, Topic, _partition, new SegmentNumber(_segmentOrPartitions), _index, _bytesMax, _topicId);
                break;
            case RequestKind.Read:
                RequestWriter.WriteRead(
                    output, Topic, _partition, new SegmentNumber(_segmentOrPartitions), _index, _bytesMax, _topicId, _skipsHidden);
                break;
            case RequestKind.Register:
                RequestWriter.WriteRegister(output, Topic, _segmentOrPartitions);
                break;
            case RequestKind.State:
                RequestWriter.WriteState(output, Topic);
                break;
            case RequestKind.Metrics:
                RequestWriter.WriteMetrics(output);
                break;
            case RequestKind.Topics:
                RequestWriter.WriteTopics(output);
                break;
            case (>= RequestKind.Take and <= RequestKind.Forget) or RequestKind.Reject:
                RequestWriter.WriteGroup(output, Kind, Topic, _group!);
                break;
            default:
                WriteOperatorsFrame(output);
                break;
        }
    }

    private void WriteOperatorsFrame(FrameBuffer output)
    {
        switch (Kind)
        {
            case RequestKind.Cluster:
                RequestWriter.WriteCluster(output);
                break;
            case RequestKind.Access:
                RequestWriter.WriteAccess(output);
                break;
            case RequestKind.Producer:
                RequestWriter.WriteProducer(output);
                break;
            case RequestKind.Describe:
                RequestWriter.WriteDescribe(output, Topic);
                break;
            case RequestKind.Delete:
                RequestWriter.WriteDelete(output, Topic);
                break;
            case RequestKind.Trim:
                RequestWriter.WriteTrim(output, Topic, new SegmentNumber(_segmentOrPartitions), _partition, _index);
                break;
            case RequestKind.Configure:
                RequestWriter.WriteConfigure(output, Topic, _payload.Span);
                break;
            case RequestKind.Defaults:
                RequestWriter.WriteDefaults(output);
                break;
            case RequestKind.SetDefaults:
                RequestWriter.WriteSetDefaults(output, _payload.Span);
                break;
            case RequestKind.Remove:
                RequestWriter.WriteRemove(output, new NodeId(_index), _isForced);
                break;
            case RequestKind.Drain:
                RequestWriter.WriteDrain(output, new NodeId(_index));
                break;
            case RequestKind.Level:
                RequestWriter.WriteLevel(output, new FormatLevel((int)_index));
                break;
            default:
                RequestWriter.WriteUndrain(output, new NodeId(_index));
                break;
        }
    }

    protected override bool OnAnswer(in Answer answer)
    {
        if (answer.Kind == ResponseKind.Error)
        {
            _failure = FailureOf(answer);
        }

        _answer = answer;
        ReleasePayload();
        return true;
    }

    protected override void OnFailure(Exception failure)
    {
        _failure = failure;
        ReleasePayload();
    }

    protected override void OnRewind() => _isWritten = false;

    /// <summary>A settled request is never written again.</summary>
    private void ReleasePayload()
    {
        _payload = default;
        _text = null;
        if (_rented is { } rented)
        {
            _rented = null;
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    private Answer TakeAnswer(short token)
    {
        // A stale ValueTask token must throw before any state changes, because this pooled object may already serve another caller.
        bool isPooled = _core.GetStatus(token) == ValueTaskSourceStatus.Succeeded;
        _registration.Unregister();
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            if (isPooled)
            {
                Recycle();
            }
        }
    }

    /// <summary>
    /// Returns a successful request to the pool. A failed request is not reused, because it may still be in the in-flight queue, waiting
    /// for its response.
    /// </summary>
    private void Recycle()
    {
        _core.Reset();
        _registration = default;
        _group = null;
        _isWritten = false;
        _answer = default;
        _pool.Return(this);
    }
}
