using System.Collections;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Consecutive lines of an import's source. They are kept until the broker acknowledges them, so that they can be compared with the topic
/// or resent after a connection failure. A batch is limited in lines and bytes, but an empty batch accepts any line.
/// </summary>
internal sealed class LineBatch : IReadOnlyList<ReadOnlyMemory<byte>>
{
    /// <summary>Maximum lines in flight during an import.</summary>
    public const int WindowLines = 8_192;

    /// <summary>Maximum bytes in flight during an import. A longer line is sent alone.</summary>
    public const int WindowBytes = 4 * 1024 * 1024;

    private readonly List<int> _ends = [];
    private readonly List<long> _sourceEnds = [];
    private byte[] _bytes = new byte[WindowBytes];

    public int Count => _ends.Count;

    /// <summary>The zero-based line number, in the source, of this batch's first line.</summary>
    public long FirstLine { get; private set; }

    /// <summary>The byte position, in the source, of this batch's first line.</summary>
    public long SourceStart { get; private set; }

    /// <summary>The line at <paramref name="index"/>, without its newline. Valid until <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> this[int index]
    {
        get
        {
            var start = index == 0 ? 0 : _ends[index - 1];
            return _bytes.AsMemory(start, _ends[index] - start);
        }
    }

    /// <summary>Returns the lines from the index <paramref name="first"/> as records, without copying them.</summary>
    public IEnumerable<InputRecord> RecordsFrom(int first)
    {
        for (var index = first; index < Count; index++)
        {
            var line = new InputLine(FirstLine + index + 1, this[index]);
            yield return new InputRecord(line, new BatchRecord(line.Bytes));
        }
    }

    /// <summary>Where in the source the line at <paramref name="index"/> begins, in bytes.</summary>
    public long SourceStartOf(int index) => index == 0 ? SourceStart : _sourceEnds[index - 1];

    /// <summary>Where in the source the line at <paramref name="index"/> ends, its newline included, in bytes.</summary>
    public long SourceEndOf(int index) => _sourceEnds[index];

    /// <summary>True when a further line of <paramref name="lineBytes"/> bytes fits; always true while empty.</summary>
    public bool HasRoomFor(int lineBytes) =>
        Count == 0 || (Count < WindowLines && UsedBytes + lineBytes <= WindowBytes);

    /// <summary>Copies a line into the batch. Check <see cref="HasRoomFor"/> first.</summary>
    /// <param name="line">The line without its newline.</param>
    /// <param name="sourceEnd">Where it ends in the source, its newline included.</param>
    public void Add(ReadOnlySpan<byte> line, long sourceEnd)
    {
        var used = UsedBytes;
        if (_bytes.Length - used < line.Length)
        {
            Array.Resize(ref _bytes, used + line.Length);
        }

        line.CopyTo(_bytes.AsSpan(used));
        _ends.Add(used + line.Length);
        _sourceEnds.Add(sourceEnd);
    }

    /// <summary>Empties the batch for the lines from <paramref name="firstLine"/> on.</summary>
    public void Clear(long firstLine, long sourceStart)
    {
        _ends.Clear();
        _sourceEnds.Clear();
        FirstLine = firstLine;
        SourceStart = sourceStart;
    }

    /// <inheritdoc/>
    public IEnumerator<ReadOnlyMemory<byte>> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
        {
            yield return this[index];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int UsedBytes => Count == 0 ? 0 : _ends[^1];
}
