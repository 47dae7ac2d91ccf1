using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>Why a client's batch is refused.</summary>
public enum IntakeFault
{
    /// <summary>It is taken.</summary>
    None = 0,

    /// <summary>The bytes are not just one batch of version 2 that begins at offset 0.</summary>
    NoBatch,

    /// <summary>The checksum does not hold.</summary>
    Checksum,

    /// <summary>There is more in it than a batch may have.</summary>
    TooLarge,

    /// <summary>The entries do not parse, or are not as many as the header says.</summary>
    Entries,

    /// <summary>It is transactional, has an attribute that only brokers set, or has a producer without epoch or sequence.</summary>
    Marks,

    /// <summary>Entries are newer than they may be.</summary>
    Time,

    /// <summary>Entries lack a key.</summary>
    Key,

    /// <summary>No codec has the number of its compression, or what it holds does not inflate.</summary>
    Compression,
}

/// <summary>What a topic wants of its entries.</summary>
public readonly record struct IntakeRules()
{
    /// <summary>No entry may be newer.</summary>
    public EntryTimestamp Newest { get; init; } = new(long.MaxValue);

    /// <summary>Each entry must have a key.</summary>
    public bool NeedsKeys { get; init; }

    /// <summary>The timestamp that all entries get, overriding the producer's; null keeps theirs.</summary>
    public EntryTimestamp? AppendTime { get; init; }
}

/// <summary>The end of a check.</summary>
/// <param name="Fault">None when there is a batch.</param>
/// <param name="Batch">The batch.</param>
/// <param name="Refused">Indexes in the batch, from 0, of the offending entries; empty when the fault is not in single entries.</param>
public readonly record struct IntakeResult(IntakeFault Fault, ReadyBatch Batch, IReadOnlyList<int> Refused);

/// <summary>
/// Validates clients' batches once, down to the last entry, before they become part of a log: a malformed batch that was stored would break every later reader.
/// Memory is bounded, whatever the bytes claim. Thread-safe.
/// </summary>
public sealed class BatchIntake : IDisposable
{
    /// <summary>The transactional, control and delete-horizon attributes.</summary>
    private const short RejectedAttributes = 0b111_0000;

    private readonly Codecs _codecs = new();
    private readonly BatchDecompressor _decompressor;

    /// <summary>An intake with the codecs of this machine.</summary>
    public BatchIntake() => _decompressor = new BatchDecompressor(_codecs);

    /// <summary>Validates <paramref name="bytes"/>. A valid batch borrows them, compressed or not, unless its header had to be changed.</summary>
    public IntakeResult Take(ReadOnlyMemory<byte> bytes, in IntakeRules rules)
    {
        ReadOnlySpan<byte> span = bytes.Span;
        IntakeFault fault = BatchCheck.VerifyHeader(span, out BatchHeader header) switch
        {
            BatchFault.None => Judge(header),
            BatchFault.BadCrc => IntakeFault.Checksum,
            BatchFault.BadCount => IntakeFault.Entries,
            _ => span.Length > Limits.BatchBytesMax ? IntakeFault.TooLarge : IntakeFault.NoBatch,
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
        return _decompressor.TryDecompressUnchecked(span, header, room, out Span<byte> plain) switch
        {
            DecompressFault.None => Take(bytes, header, plain, rules),
            DecompressFault.TooLarge => new IntakeResult(IntakeFault.TooLarge, default, []),
            _ => new IntakeResult(IntakeFault.Compression, default, []),
        };
    }

    /// <inheritdoc/>
    public void Dispose() => _codecs.Dispose();

    private static IntakeFault Judge(in BatchHeader header)
    {
        bool hasProducer = header.ProducerId >= 0;
        return header.BaseOffset != Offset.Zero ? IntakeFault.NoBatch
            : header.Compression == CompressionCode.Brotli ? IntakeFault.Compression // Ours, which no client knows.
            : (header.Attributes & RejectedAttributes) != 0 || (hasProducer && (header.ProducerEpoch < 0 || header.BaseSequence < 0)) ? IntakeFault.Marks
            : IntakeFault.None;
    }

    /// <summary>Looks at every entry. The largest time in the header is a producer's word, by which searches go: so it is made right.</summary>
    private static IntakeResult Take(ReadOnlyMemory<byte> bytes, in BatchHeader header, ReadOnlySpan<byte> plain, in IntakeRules rules)
    {
        BatchReader reader = new(plain);
        EntryTimestamp latest = new(long.MinValue);
        IntakeFault fault = IntakeFault.None;
        List<int>? refused = null;
        for (int index = 0; reader.MoveNext(); index++)
        {
            EntryTimestamp time = reader.Current.Timestamp;
            latest = time > latest ? time : latest;
            bool isTooNew = rules.AppendTime is null && time > rules.Newest;
            if (isTooNew || (rules.NeedsKeys && !reader.Current.HasKey))
            {
                fault = isTooNew ? IntakeFault.Time : IntakeFault.Key;
                (refused ??= []).Add(index);
            }
        }

        if (reader.IsMalformed || fault != IntakeFault.None)
        {
            return new IntakeResult(reader.IsMalformed ? IntakeFault.Entries : fault, default, refused ?? []);
        }

        if (rules.AppendTime is { } now)
        {
            bytes = WithTime(bytes, header with { Attributes = header.AppendTimeAttributes, MaxTimestamp = now });
        }
        else if (latest != header.MaxTimestamp)
        {
            bytes = WithTime(bytes, header with { MaxTimestamp = latest });
        }

        return ReadyBatch.TryTrust(bytes, out ReadyBatch batch) ? new IntakeResult(IntakeFault.None, batch, []) : new IntakeResult(IntakeFault.Entries, default, []);
    }

    private static byte[] WithTime(ReadOnlyMemory<byte> batch, in BatchHeader header)
    {
        byte[] changed = batch.ToArray();
        header.Seal(changed);
        return changed;
    }
}
