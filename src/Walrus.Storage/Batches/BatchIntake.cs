using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>The reason that <see cref="BatchIntake"/> rejected a batch.</summary>
internal enum IntakeFault
{
    /// <summary>The batch is valid.</summary>
    None = 0,

    /// <summary>The input is not exactly one v2 record batch with base offset 0.</summary>
    NoBatch,

    /// <summary>The CRC does not match.</summary>
    Checksum,

    /// <summary>The batch exceeds the size limit, before or after decompression.</summary>
    TooLarge,

    /// <summary>The entries are malformed or do not match the count in the header.</summary>
    Entries,

    /// <summary>The batch sets an attribute that the rules forbid, or has a producer id without an epoch or sequence.</summary>
    Marks,

    /// <summary>A timestamp exceeds <see cref="IntakeRules.Newest"/> or precedes <see cref="IntakeRules.Oldest"/>.</summary>
    Time,

    /// <summary>An entry has no key, but the topic requires one.</summary>
    Key,

    /// <summary>The codec is unsupported, or Kafka's Java client or librdkafka could not decompress the batch.</summary>
    Compression,

    /// <summary>An entry exceeds <see cref="IntakeRules.CompressedEntryBytesMax"/>.</summary>
    EntryTooLarge,

    /// <summary>An entry has more than 1,000 headers.</summary>
    Headers,

    /// <summary>An entry has <see cref="HiddenRecords.Header"/>.</summary>
    Hidden,
}

/// <summary>A topic's validation rules for produced batches.</summary>
internal readonly record struct IntakeRules()
{
    /// <summary>The maximum allowed timestamp. Ignored if <see cref="AppendTime"/> is set.</summary>
    public EntryTimestamp Newest { get; init; } = new(long.MaxValue);

    /// <summary>The minimum allowed timestamp. Ignored if <see cref="AppendTime"/> is set, and for an entry without a timestamp.</summary>
    public EntryTimestamp Oldest { get; init; } = new(long.MinValue);

    /// <summary>The maximum size of an entry's key and value in a compressed batch, after decompression.</summary>
    public int CompressedEntryBytesMax { get; init; } = int.MaxValue;

    /// <summary>True if every entry must have a key.</summary>
    public bool NeedsKeys { get; init; }

    /// <summary>True to accept transactional batches. They must have a producer ID, epoch and sequence number.</summary>
    public bool AllowsTransactional { get; init; }

    /// <summary>
    /// True to accept a <see cref="BatchKind.Placeholder"/> batch. Restoring a backup appends one to reproduce the original log end offset.
    /// </summary>
    public bool AllowsPlaceholder { get; init; }

    /// <summary>Whether an entry with <see cref="HiddenRecords.Header"/> is a fault.</summary>
    public bool RejectsHidden { get; init; }

    /// <summary>The timestamp to assign to all entries, as with Kafka's LogAppendTime. Null keeps the producer's timestamps.</summary>
    public EntryTimestamp? AppendTime { get; init; }

    /// <summary>Is called for each entry until it returns false. It lets the caller check more without decompressing again.</summary>
    public EntryPredicate? Visitor { get; init; }

    /// <summary>An ASCII header name to look for in any letter case, without the cost of a <see cref="Visitor"/>.</summary>
    public string? WatchedHeader { get; init; }

    /// <summary>
    /// True for records that an older release may have accepted. If Kafka's Java client cannot read their varints, the batch is encoded
    /// again, uncompressed, instead of being rejected.
    /// </summary>
    public bool RepairsVarInts { get; init; }
}

/// <summary>The result of validating a batch.</summary>
/// <param name="Fault">The error, or <see cref="IntakeFault.None"/>.</param>
/// <param name="Batch">The validated batch, on success.</param>
/// <param name="Refused">The zero-based indexes of the rejected entries. Empty for batch-level errors.</param>
internal readonly record struct IntakeResult(IntakeFault Fault, ReadyBatch Batch, IReadOnlyList<int> Refused)
{
    /// <summary>True if the batch is valid, and an entry has <see cref="IntakeRules.WatchedHeader"/>.</summary>
    public bool HasWatchedHeader { get; init; }
}

/// <summary>
/// A record batch validator, like Kafka's LogValidator. Checks every entry of a produced batch before it is stored, because a malformed
/// batch would break readers. Memory use is limited for any input. Thread-safe.
/// </summary>
internal sealed class BatchIntake : IDisposable
{
    private const short DeleteHorizonBit = 0b100_0000;

    private readonly Codecs _codecs = new();
    private readonly BatchDecompressor _decompressor;

    /// <summary>Creates a validator.</summary>
    public BatchIntake() => _decompressor = new BatchDecompressor(_codecs);

    /// <summary>
    /// Validates a batch. The returned batch shares the memory of <paramref name="bytes"/>, unless a copy was needed to change the header's
    /// timestamp.
    /// </summary>
    public IntakeResult Take(ReadOnlyMemory<byte> bytes, in IntakeRules rules)
    {
        ReadOnlySpan<byte> span = bytes.Span;
        IntakeFault fault = BatchCheck.VerifyHeader(span, out BatchHeader header) switch
        {
            BatchFault.None => Judge(span, header, rules),
            BatchFault.BadCrc => IntakeFault.Checksum,
            BatchFault.BadCount => IntakeFault.Entries,
            _ => span.Length > BatchLimits.BytesMax ? IntakeFault.TooLarge : IntakeFault.NoBatch,
        };
        if (fault != IntakeFault.None)
        {
            return new IntakeResult(fault, default, []);
        }

        if (!header.IsCompressed)
        {
            return Take(bytes, header, span, rules);
        }

        using RecordBuffer room = new();
        return _decompressor.TryDecompressStrictly(span, header, room, out Span<byte> plain) switch
        {
            DecompressFault.None => Take(bytes, header, plain, rules),
            DecompressFault.TooLarge => new IntakeResult(IntakeFault.TooLarge, default, []),
            _ => new IntakeResult(IntakeFault.Compression, default, []),
        };
    }

    /// <inheritdoc/>
    public void Dispose() => _codecs.Dispose();

    private static IntakeFault Judge(ReadOnlySpan<byte> batch, in BatchHeader header, in IntakeRules rules)
    {
        bool hasProducer = header.ProducerId >= 0;
        bool isAllowed = (header.Attributes & DeleteHorizonBit) == 0 && header.Kind switch
        {
            BatchKind.Plain => true,
            BatchKind.Transactional => rules.AllowsTransactional && header.Stamp is not null && !header.HasHoles,
            BatchKind.Placeholder => rules.AllowsPlaceholder && ControlBatches.IsPlaceholder(batch, header),
            _ => false,
        };
        return header.BaseOffset != Offset.Zero ? IntakeFault.NoBatch
            // Brotli is a Walrus extension that Kafka clients cannot read.
            : header.Compression == CompressionCode.Brotli ? IntakeFault.Compression
            : !isAllowed || (hasProducer && (header.ProducerEpoch < 0 || header.BaseSequence < 0)) ? IntakeFault.Marks
            : IntakeFault.None;
    }

    /// <summary>Validates each entry and corrects the header's maximum timestamp, on which timestamp lookups depend.</summary>
    private static IntakeResult Take(ReadOnlyMemory<byte> bytes, in BatchHeader header, ReadOnlySpan<byte> plain, in IntakeRules rules)
    {
        BatchReader reader = new(plain);
        EntryTimestamp latest = new(long.MinValue);
        IntakeFault fault = IntakeFault.None;
        List<int>? rejected = null;
        bool hasWatchedHeader = false;
        for (int index = 0; reader.MoveNext(); index++)
        {
            if (rules.WatchedHeader is { } watched && reader.Current.HasHeader(watched))
            {
                hasWatchedHeader = true;
            }

            EntryTimestamp time = reader.Current.Timestamp;
            latest = time > latest ? time : latest;
            bool isUntimely = rules.AppendTime is null && (time > rules.Newest || (time < rules.Oldest && time.UnixMilliseconds != -1));
            bool isTooLarge =
                header.IsCompressed && reader.Current.Key.Length + reader.Current.Value.Length > rules.CompressedEntryBytesMax;
            if (isUntimely || isTooLarge || (rules.NeedsKeys && !reader.Current.HasKey))
            {
                fault = isUntimely ? IntakeFault.Time : isTooLarge ? IntakeFault.EntryTooLarge : IntakeFault.Key;
                (rejected ??= []).Add(index);
            }
            else if (rules.RejectsHidden && HiddenRecords.IsHidden(reader.Current))
            {
                fault = IntakeFault.Hidden;
                (rejected ??= []).Add(index);
            }
        }

        if (reader.IsMalformed)
        {
            fault = reader.HasTooManyHeaders ? IntakeFault.Headers : IntakeFault.Entries;
        }

        if (fault != IntakeFault.None)
        {
            return new IntakeResult(fault, default, rejected ?? []);
        }

        if (PaddedVarInts.AreIn(plain, header))
        {
            return rules.RepairsVarInts ? TakeRepaired(PaddedVarInts.Remove(plain), rules) : new(IntakeFault.Entries, default, []);
        }

        if (rules.Visitor is { } visit)
        {
            _ = BatchFilter.Scan(plain, visit);
        }

        if (rules.AppendTime is { } now)
        {
            bytes = WithTime(bytes, header with { Attributes = header.AppendTimeAttributes, MaxTimestamp = now });
        }
        else if (latest != header.MaxTimestamp)
        {
            bytes = WithTime(bytes, header with { MaxTimestamp = latest });
        }

        return ReadyBatch.TryTrust(bytes, out ReadyBatch batch)
            ? new IntakeResult(IntakeFault.None, batch, []) { HasWatchedHeader = hasWatchedHeader }
            : new IntakeResult(IntakeFault.Entries, default, []);
    }

    private static IntakeResult TakeRepaired(byte[] plain, in IntakeRules rules)
    {
        _ = BatchHeader.TryRead(plain, out BatchHeader header);
        return Take(plain, header, plain, rules);
    }

    private static byte[] WithTime(ReadOnlyMemory<byte> batch, in BatchHeader header)
    {
        byte[] changed = batch.ToArray();
        header.Seal(changed);
        return changed;
    }
}
