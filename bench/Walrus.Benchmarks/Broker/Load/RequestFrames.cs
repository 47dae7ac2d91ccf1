using System.Globalization;
using System.Text;

namespace Walrus.Benchmarks.Broker.Load;

/// <summary>
/// The requests of a connection, one behind the other as they are sent, all of one length; after the last comes the first again.
/// </summary>
internal sealed class RequestFrames
{
    private const int BenchBatchEntriesMax = 1_000;

    private const int IndexDigits = 9;
    private readonly LoadLine _line;
    private readonly int _frameBytes;
    private readonly int _count;
    private int _next;
    private long _index;

    public RequestFrames(LoadLine line, int connection)
    {
        _line = line;
        _count = Math.Max(line.Depth, line.Topics);
        byte[][] frames = [.. Enumerable.Range(connection, _count).Select(number => Frame(line, number % line.Topics))];
        _frameBytes = frames[0].Length;
        Bytes = [.. frames.SelectMany(frame => frame)];
    }

    public byte[] Bytes { get; }

    /// <summary>
    /// Where the next requests lie, up to <paramref name="count"/> of them, which is lowered where they would go beyond the last.
    /// </summary>
    public (int From, int Length) Take(ref int count)
    {
        count = Math.Min(count, _count - _next);
        (int From, int Length) range = (_next * _frameBytes, count * _frameBytes);
        if (_line.Verb == LoadVerb.Fetch)
        {
            for (int i = 1; i <= count; i++)
            {
                _ = _index++.TryFormat(
                    Bytes.AsSpan(range.From + (i * _frameBytes) - IndexDigits), out _, "D9", CultureInfo.InvariantCulture);
            }
        }

        _next = (_next + count) % _count;
        return range;
    }

    private static byte[] Frame(LoadLine line, int topic)
    {
        string name = LoadLine.TopicName(line.Name, topic);
        string body = line.Verb switch
        {
            LoadVerb.Put => $"PUT {name} {new string('x', line.Bytes)}",
            LoadVerb.Get => $"GET {name}",
            LoadVerb.Take => $"TAKE {name} {line.Group} {BenchBatchEntriesMax}",
            LoadVerb.TakeOne => $"TAKE {name} {line.Group} 1",
            _ => $"FETCH {name} 1 {new string('0', IndexDigits)}",
        };
        return [.. BitConverter.GetBytes(body.Length), .. Encoding.ASCII.GetBytes(body)];
    }
}
