using System.Text;
using System.Text.Json.Nodes;
using Walrus.Protocol;
using Walrus.Testing.Network;

namespace Walrus.Cli.Tests.Broker;

/// <summary>What the fake broker does with one request.</summary>
internal enum Fate
{
    /// <summary>Apply it and answer.</summary>
    Answer,

    /// <summary>Drop the connection instead of applying it.</summary>
    DropBefore,

    /// <summary>Apply it, then drop the connection without an answer.</summary>
    DropAfter,

    /// <summary>Answer <c>ERR disk full</c> without applying it.</summary>
    Refuse,

    /// <summary>Neither apply nor answer, and keep the connection.</summary>
    Ignore,
}

/// <summary>A broker in memory that speaks the client protocol on a loopback port and loses connections when told to.</summary>
internal sealed class FakeBroker : IAsyncDisposable
{
    private readonly FakeServer _server = new();
    private readonly Lock _lock = new();

    public FakeBroker() => _server.ServeBytes(Serve);

    public int Port => _server.Port;

    public string Address => $"127.0.0.1:{Port}";

    public Dictionary<string, FakeTopic> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>Entries of a segment before it is sealed.</summary>
    public int SegmentEntries { get; init; } = 1_000_000;

    public int FrameBytesMax { get; init; } = 1024 * 1024;

    /// <summary>Decides each request's fate, under the broker's lock, by the request's text and its number from 1.</summary>
    public Func<string, int, Fate> Script { get; set; } = (_, _) => Fate.Answer;

    /// <summary>Answers what the broker itself does not know; null for <c>ERR unknown command</c>.</summary>
    public Func<string, string?> Answers { get; set; } = _ => null;

    /// <summary>Commands that get <c>ERR unknown command</c> without reaching <see cref="Answers"/>.</summary>
    public string[] Unsupported { get; init; } = [];

    /// <summary>Requests seen, of all connections.</summary>
    public int Requests { get; private set; }

    public FakeTopic Register(string topic, int partitions = 1)
    {
        lock (_lock)
        {
            return Topics.TryGetValue(topic, out var existing) ? existing : Topics[topic] = new FakeTopic(partitions, SegmentEntries);
        }
    }

    public void Put(string topic, params string[] payloads)
    {
        var target = Register(topic);
        lock (_lock)
        {
            foreach (var payload in payloads)
            {
                target.Put(Encoding.UTF8.GetBytes(payload));
            }
        }
    }

    /// <summary>Partition 0 of a topic, each entry as text.</summary>
    public string[] Entries(string topic)
    {
        lock (_lock)
        {
            return [.. Topics[topic].Partitions[0].Select(Encoding.UTF8.GetString)];
        }
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>Null: drop the connection. Empty: say nothing.</summary>
    private byte[]? Serve(byte[] body)
    {
        lock (_lock)
        {
            Requests++;
            if (body.Length == 0 || body.Length > FrameBytesMax)
            {
                return "ERR invalid frame length"u8.ToArray();
            }

            switch (Script(Encoding.UTF8.GetString(body.AsSpan(0, Math.Min(body.Length, 200))), Requests))
            {
                case Fate.DropBefore:
                    return null;
                case Fate.DropAfter:
                    Apply(body);
                    return null;
                case Fate.Refuse:
                    return "ERR disk full"u8.ToArray();
                case Fate.Ignore:
                    return [];
                default:
                    return Apply(body);
            }
        }
    }

    private byte[] Apply(byte[] body)
    {
        var text = Encoding.UTF8.GetString(body);
        if (Unsupported.Contains(text.Split(' ', 2)[0]))
        {
            return Utf8("ERR unknown command");
        }

        if (Answers(text) is { } scripted)
        {
            return Utf8(scripted);
        }

        var words = text.Split(' ', 3);
        if (Describe(words[0]) is { } description)
        {
            return Utf8(description);
        }

        if (words.Length < 2)
        {
            return Utf8("ERR unknown command");
        }

        if (words[0] is "LIST-OFFSETS")
        {
            return ListOffsets(JsonNode.Parse(text[words[0].Length..])!);
        }

        if (words[0] is "REGISTER")
        {
            Register(words[1], words.Length > 2 ? int.Parse(words[2]) : 1);
            return Utf8("OK");
        }

        if (!Topics.TryGetValue(words[1], out var topic))
        {
            return Utf8($"ERR unknown topic {words[1]}");
        }

        switch (words[0])
        {
            case "PUT":
                topic.Put(body[(words[0].Length + words[1].Length + 2)..]);
                return Utf8("OK");
            case "PRODUCE":
                return Utf8("ERR invalid frame length"); // An import then sends single lines, as it does to several partitions.
            case "GET":
                return topic.Get() is { } next ? [.. "OK "u8, .. next] : Utf8("EMPTY");
            case "STATE":
                return Utf8(topic.State());
            case "FETCH":
                return Fetch(topic, words[1], [.. words[2].Split(' ').Select(long.Parse)]);
            case "READ":
                return Read(topic, [.. words[2].Split(' ').Take(3).Select(int.Parse)]);
            default:
                return Utf8("ERR unknown command");
        }
    }

    /// <summary>Responds to the commands that have no arguments. Returns null for all others.</summary>
    private string? Describe(string command)
    {
        var topics = Topics.OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => $"{{\"name\":\"{pair.Key}\",\"partitions\":{pair.Value.Partitions.Length}}}");
        return command switch
        {
            "METRICS" => "{\"id\":1,\"state\":\"Leader\",\"current_leader\":1,\"current_term\":4,\"last_log_index\":57,"
                + "\"last_applied\":{\"index\":57},\"membership_config\":{\"membership\":{\"configs\":[[1]],\"nodes\":{\"1\":{}}}},"
                + "\"replication\":{\"1\":{\"index\":57}}}",
            "TOPICS" => $"{{\"topics\":[{string.Join(',', topics)}]}}",
            "PRODUCER" => "OK 1 0",
            _ => null,
        };
    }

    private byte[] Read(FakeTopic topic, int[] place)
    {
        var segmentBase = (place[1] - 1L) * SegmentEntries;
        return topic.Fetch(place[0], place[1], place[2]) is { } entry
            ? FakeRead.Response(segmentBase, segmentBase + place[2], entry)
            : Utf8("EMPTY");
    }

    /// <summary>Finds the last records of one partition, which is all that <c>tail</c> asks for.</summary>
    private byte[] ListOffsets(JsonNode request)
    {
        var (name, partition) = ((string)request["topic"]!, (int?)request["partitions"]?[0] ?? 0);
        if (!Topics.TryGetValue(name, out var topic))
        {
            return Utf8($"ERR unknown topic {name}");
        }

        if (partition >= topic.Partitions.Length)
        {
            return Utf8($"ERR unknown partition {partition} of topic {name}");
        }

        var end = topic.Partitions[partition].Count;
        var offset = Math.Max(0, end - LogPosition.Parse((string?)request["to"])!.Value.Value);
        return Utf8($$"""{"partitions":[{"partition":{{partition}},"offset":{{offset}},"end":{{end}}}]}""");
    }

    private static byte[] Fetch(FakeTopic topic, string name, long[] numbers)
    {
        var partition = numbers.Length > 2 ? (int)numbers[2] : 0;
        if (partition >= topic.Partitions.Length)
        {
            return Utf8($"ERR unknown partition {partition} of topic {name}");
        }

        if (numbers[0] < 1 || numbers[0] > topic.CurrentSegment(partition))
        {
            return Utf8($"ERR unknown segment {numbers[0]} of topic {name}");
        }

        return topic.Fetch(partition, (int)numbers[0], numbers[1]) is { } entry
            ? [.. Utf8($"OK {numbers[1] + 1} "), .. entry]
            : Utf8("EMPTY");
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
