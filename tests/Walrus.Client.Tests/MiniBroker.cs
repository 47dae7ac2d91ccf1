using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Walrus.Testing.Network;

namespace Walrus.Client.Tests;

/// <summary>One topic in memory, with segments, that answers the commands of a reader: enough of a broker to read from.</summary>
internal sealed class MiniBroker
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, List<string>> _segments = new() { [1] = [] };
    private int _cursor;
    private int _start;
    private int _front;
    private int _id = 1;

    /// <summary>False behaves as Walrus itself, whose STATE has the five fields only.</summary>
    public bool TellsPartitions { get; init; } = true;

    /// <summary>True tells topics apart that have the same name, one after the other.</summary>
    public bool TellsId { get; init; }

    /// <summary>Called with each request before it is answered, outside the lock.</summary>
    public Action<string> OnRequest { get; set; } = static _ => { };

    /// <summary>The requests that were answered. A READ is noted as <c>READ SEGMENT INDEX</c>.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    public void Put(params string[] entries)
    {
        lock (_lock)
        {
            _segments[_segments.Keys.Max()].AddRange(entries);
        }
    }

    /// <summary>A disk is lost, and the open segment's last entry with it.</summary>
    public void Lose()
    {
        lock (_lock)
        {
            _segments[_segments.Keys.Max()].RemoveAt(_segments[_segments.Keys.Max()].Count - 1);
        }
    }

    /// <summary>The topic is deleted and made anew.</summary>
    public void Remake()
    {
        lock (_lock)
        {
            _id++;
            _segments.Clear();
            _segments[1] = [];
        }
    }

    public void Seal()
    {
        lock (_lock)
        {
            _segments[_segments.Keys.Max() + 1] = [];
        }
    }

    /// <summary>Retention removes the first segment.</summary>
    public void Trim()
    {
        lock (_lock)
        {
            _start += _segments.First().Value.Count;
            _front = 0;
            _segments.Remove(_segments.Keys.Min());
        }
    }

    /// <summary>The first entries of the first segment are given up; the rest of it stays.</summary>
    public void TrimFront(int entries)
    {
        lock (_lock)
        {
            _front = entries;
        }
    }

    public byte[] Respond(byte[] body)
    {
        string request = Encoding.UTF8.GetString(body);
        OnRequest(request);
        lock (_lock)
        {
            string[] words = request.Split(' ');
            Requests.Enqueue(words[0] == "READ" ? $"READ {words[3]} {words[4]}" : request);
            return words[0] switch
            {
                "READ" when TellsId && words[6] != $"{_id}" => "ERR unknown topic logs"u8.ToArray(),
                "READ" => Read(int.Parse(words[3], CultureInfo.InvariantCulture), int.Parse(words[4], CultureInfo.InvariantCulture)),
                "GET" => Encoding.UTF8.GetBytes(Get()),
                "STATE" => Encoding.UTF8.GetBytes(State()),
                _ => "ERR unknown command"u8.ToArray(),
            };
        }
    }

    /// <summary>Returns one record at a time, so that a test knows what the reader has prefetched.</summary>
    private byte[] Read(int segment, int index)
    {
        if (!_segments.TryGetValue(segment, out List<string>? entries) || (segment == _segments.Keys.Min() && index < _front))
        {
            return Encoding.UTF8.GetBytes($"ERR unknown segment {segment} of topic logs");
        }

        int segmentBase = _start + _segments.Where(s => s.Key < segment).Sum(s => s.Value.Count);
        return index < entries.Count
            ? FakeRead.Response(segmentBase, segmentBase + index, Encoding.UTF8.GetBytes(entries[index]))
            : "EMPTY"u8.ToArray();
    }

    private string Get()
    {
        List<string> all = [.. _segments.Values.SelectMany(entries => entries)];
        return _cursor < all.Count ? "OK " + all[_cursor++] : "EMPTY";
    }

    public string State()
    {
        int current = _segments.Keys.Max();
        string sealedSegments = string.Join(",", _segments.Where(s => s.Key < current).Select(s => $"\"{s.Key}\":{s.Value.Count}"));
        int openBase = _start + _segments.Where(s => s.Key < current).Sum(s => s.Value.Count);
        StringBuilder json = new();
        json.Append($"{{\"current_segment\":{current},\"leader_node\":1,\"last_sealed_entry_offset\":{openBase},");
        json.Append($"\"sealed_segments\":{{{sealedSegments}}},\"segment_leaders\":{{\"{current}\":1}}");
        if (TellsPartitions)
        {
            json.Append(
                $",\"partitions\":[{{\"partition\":0,\"current_segment\":{current},\"leader_node\":1,"
                    + $"\"last_sealed_entry_offset\":{openBase},");
            json.Append(
                $"\"start_offset\":{_start + _front},\"end_offset\":{openBase + _segments[current].Count},"
                    + $"\"sealed_segments\":{{{sealedSegments}}}}}]");
        }

        if (TellsId)
        {
            json.Append($",\"id\":{_id}");
        }

        return json.Append('}').ToString();
    }
}
