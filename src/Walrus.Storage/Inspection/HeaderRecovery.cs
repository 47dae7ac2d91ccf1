using System.Buffers.Binary;
using Walrus.Storage.Format;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Reconstructs two fields of a corrupt file header from the file's records: the generation (journal file sequence number) and the checksum
/// seed.
/// </summary>
internal static class HeaderRecovery
{
    private const int CrcAt = 12;

    /// <summary>The CRC-32C polynomial in reflected (bit-reversed) form.</summary>
    private const uint Polynomial = 0x82F63B78;

    /// <summary>The maximum number of possible record headers to examine when searching for the checksum seed.</summary>
    private const int CandidatesMax = 4_096;

    /// <summary>
    /// Infers the generation (sequence number) of a file whose header is corrupt. Returns the highest generation in any valid record,
    /// because a recycled file also contains stale records from lower generations. Returns null if no record is valid.
    /// </summary>
    public static Generation? FindGeneration(ByteWindow window, FileChecksumSeed salt)
    {
        Generation newest = default;
        long position = HeaderBlock.Bytes;
        while (position + RecordFrame.Bytes <= window.End)
        {
            ReadOnlySpan<byte> bytes = window.From(position, RecordFrame.Bytes + BatchHeader.PrefixBytes);
            long length = IsCandidate(bytes, out Generation generation) && generation >= newest
                ? ValidBytes(window, position, generation, salt)
                : 0;
            newest = length > 0 ? generation : newest;
            position += length > 0 ? length : RecordFrame.Alignment;
        }

        return newest == default ? null : newest;
    }

    /// <summary>
    /// Recovers the checksum seed by running each record's CRC backwards, until two records yield the same seed. A given pair matches by
    /// chance with probability 2^-32. Returns null if no two records agree.
    /// </summary>
    public static ChecksumSeed? FindSalt(ByteWindow window, bool isJournal)
    {
        HashSet<ChecksumSeed> given = [];
        int candidates = 0;
        for (long position = HeaderBlock.Bytes;
            position + RecordFrame.Bytes <= window.End && candidates < CandidatesMax;
            position += RecordFrame.Alignment)
        {
            ReadOnlySpan<byte> bytes = window.From(position, RecordFrame.Bytes + BatchHeader.PrefixBytes);
            if (!IsCandidate(bytes, out _))
            {
                continue;
            }

            candidates++;
            int covered = RecordFrame.CoveredBytesOf(bytes);
            bytes = window.From(position, covered);
            if (bytes.Length < covered)
            {
                continue;
            }

            var start = new ChecksumSeed(Solve(bytes[..covered]));
            ChecksumSeed salt = isJournal ? start.At((int)position) : start; // Journal seeds are XORed with the position, so undo that.
            if (!given.Add(salt))
            {
                return salt;
            }
        }

        return null;
    }

    private static bool IsCandidate(ReadOnlySpan<byte> bytes, out Generation generation)
    {
        generation = bytes.Length >= RecordFrame.Bytes ? RecordFrame.GenerationOf(bytes) : default;

        // The checksum seed is unknown, so accept record headers that fail only the CRC check.
        return generation.Value is > 0 and <= uint.MaxValue
            && RecordFrame.TryPeek(bytes, generation, default, RecordFrame.RecordBytesMax, out _)
                is FrameCheck.Good or FrameCheck.BadCrc or FrameCheck.Truncated;
    }

    private static long ValidBytes(ByteWindow window, long position, Generation generation, FileChecksumSeed salt)
    {
        FoundRecord record = new RecordReader(window, generation, salt).At(position);
        return record.IsGood ? record.Frame.PaddedBytes : 0;
    }

    /// <summary>Derives the seed by running the CRC backwards over the record.</summary>
    private static uint Solve(ReadOnlySpan<byte> record)
    {
        uint checksum = BinaryPrimitives.ReadUInt32LittleEndian(record[CrcAt..]);
        return Before(Before(checksum, record[(CrcAt + sizeof(uint))..]), record[..CrcAt]);
    }

    /// <summary>The inverse of <see cref="Crc32C.Append"/>: the checksum before <paramref name="bytes"/> were appended.</summary>
    private static uint Before(uint checksum, ReadOnlySpan<byte> bytes)
    {
        uint state = ~checksum;
        for (int at = bytes.Length - 1; at >= 0; at--)
        {
            for (int bit = 0; bit < 8; bit++)
            {
                // Undo one CRC step. A step shifts out the low bit and XORs in the polynomial if that bit was set, which sets the high bit.
                state = state >> 31 == 1 ? ((state ^ Polynomial) << 1) | 1 : state << 1;
            }

            state ^= bytes[at];
        }

        return ~state;
    }
}
