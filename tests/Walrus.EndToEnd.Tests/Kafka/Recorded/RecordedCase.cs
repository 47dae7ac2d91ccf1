using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// Plays one recorded conversation, and collects where a broker answers otherwise. Steps: <c>make</c> a topic; <c>ask</c> and compare the
/// answer; <c>login</c>; <c>send</c> and <c>answer of</c> for several under way; <c>silent</c> and <c>closed</c> for what the connection
/// does then; <c>close</c> ours. Names with <c>$</c> are new in each run.
/// </summary>
/// <param name="steps">The conversation.</param>
/// <param name="broker">The node that is asked.</param>
/// <param name="others">The other nodes of its cluster.</param>
internal sealed class RecordedCase(JsonObject steps, IPEndPoint broker, IReadOnlyList<IPEndPoint> others) : IDisposable
{
    // What differs from broker to broker, and errors that say "not yet".
    private static readonly HashSet<string> Free =
    [
        "throttle", "why", "host", "port", "rack", "cluster", "controller", "clusterRights", "rights", "leaderEpoch", "replicas", "inSync",
        "offline", "nodes", "leader", "preferredReplica", "interval",
        "lifetime",
    ];

    private static readonly HashSet<long> NotYet = [14, 15, 16];
    private static readonly string[] Own = ["$topic", "$other", "$group", "$txn", "$user"];

    private readonly Dictionary<string, string> _names =
        Own.ToDictionary(name => name, name => $"{name[1..]}-{Guid.NewGuid():N}"[..20], StringComparer.Ordinal);
    private readonly Dictionary<string, (string Field, string Value)> _numbers = [];
    private readonly Dictionary<string, KafkaLine> _lines = [];
    private readonly List<string> _differences = [];

    /// <summary>For each connection, the earliest time at which the last Fetch that was sent on it can reach its <c>maxWait</c>.</summary>
    private readonly Dictionary<string, TimeSpan> _fetchDeadlines = [];

    /// <summary>Its name.</summary>
    public string Name => steps["case"]!.ToString();

    private static TimeSpan Now => TimeProvider.System.GetElapsedTime(0);

    /// <summary>Where the broker differs; empty when it answers as it should.</summary>
    public async Task<IReadOnlyList<string>> PlayAsync()
    {
        int number = 0;
        foreach (JsonObject step in ((JsonArray)steps["steps"]!).Cast<JsonObject>())
        {
            number++;
            try
            {
                await PlayAsync(step, $"{Name}, step {number} {step["ask"] ?? step["answer of"]}");
            }
            catch (Exception problem)
            {
                _differences.Add($"{Name}, step {number}: {problem.Message}");
                break;
            }
        }

        return _differences;
    }

    public void Dispose()
    {
        foreach (KafkaLine line in _lines.Values)
        {
            line.Dispose();
        }
    }

    private async Task PlayAsync(JsonObject step, string place)
    {
        string on = step["on"]?.ToString() ?? "a";
        if (step["make"] is not null)
        {
            await MakeAsync(on, step);
        }
        else if (step["login"] is not null)
        {
            Check(step, await RecordedLogin.RunAsync(await LineAsync(on), (JsonObject)Fill(step)!), place);
        }
        else if (step["close"] is { } closing)
        {
            Close(closing.ToString());
        }
        else if (step["send"] is { } sent)
        {
            if (step["with"]?["maxWait"] is { } maxWait)
            {
                _fetchDeadlines[on] = Now + TimeSpan.FromMilliseconds(Number(maxWait));
            }

            await (await LineAsync(on)).SendAsync(sent.ToString(), Version(step), With(step));
        }
        else if (step["answer of"] is { } earlier)
        {
            Check(step, await (await LineAsync(earlier.ToString())).ReceiveAsync(), place);
        }
        else if (step["silent"] is { } silent)
        {
            await ExpectSilenceAsync(silent.ToString(), TimeSpan.FromSeconds(step["for"]?.GetValue<double>() ?? 1), place);
        }
        else if (step["closed"] is { } closed)
        {
            Expect("closed", await (await LineAsync(closed.ToString())).ListenAsync(Wait.Timeout), place);
            Close(closed.ToString());
        }
        else
        {
            Check(step, await AskAsync(await LineAsync(on), step), place);
        }
    }

    private async Task<KafkaLine> LineAsync(string name, IPEndPoint? to = null) =>
        _lines.TryGetValue(name, out KafkaLine? line) ? line : _lines[name] = await KafkaLine.ConnectAsync(to ?? broker);

    private void Close(string name)
    {
        _lines[name].Dispose();
        _lines.Remove(name);
    }

    /// <summary>If this process stalls beyond the <c>maxWait</c> of a Fetch, the response that it then finds is not early.</summary>
    private async Task ExpectSilenceAsync(string on, TimeSpan time, string place)
    {
        string heard = await (await LineAsync(on)).ListenAsync(time);
        if (heard != "an answer" || Now < _fetchDeadlines.GetValueOrDefault(on, TimeSpan.MaxValue))
        {
            Expect("silent", heard, place);
        }
    }

    private void Expect(string wanted, string got, string place)
    {
        if (wanted != got)
        {
            _differences.Add($"{place}: {wanted} is right, here {got}");
        }
    }

    private static int Version(JsonObject step) => step["v"]!.GetValue<int>();

    private JsonObject With(JsonObject step) => (JsonObject)Fill(step["with"] ?? new JsonObject())!;

    /// <summary>Asks again while the answer says "not yet", as clients do.</summary>
    private async Task<JsonObject> AskAsync(KafkaLine line, JsonObject step)
    {
        HashSet<long> again = [.. NotYet, .. (step["again"] as JsonArray ?? []).Select(error => Number(error!))];
        long began = TimeProvider.System.GetTimestamp();
        using PeriodicTimer backoff = new(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            await line.SendAsync(step["ask"]!.ToString(), Version(step), With(step));
            JsonObject answer = await line.ReceiveAsync();
            if (step["ask"]!.ToString() is "ListGroups" or "ListTransactions")
            {
                await ListOthersAsync(answer, step);
            }

            bool isThere = !Errors(answer).Any(again.Contains)
                && (step["until"] as JsonObject ?? []).All(wanted =>
                    Places(answer, wanted.Key.Split('.'))
                        .Select(place => place?.ToJsonString())
                        .SequenceEqual([Fill(wanted.Value)?.ToJsonString()]));
            if ((isThere && !IsBehind(answer, step)) || TimeProvider.System.GetElapsedTime(began) > Wait.Timeout)
            {
                return answer;
            }

            _ = await backoff.WaitForNextTickAsync();
            foreach ((int kind, JsonNode? key) in new[] { step["with"]?["group"], step["with"]?["txn"] }.Index())
            {
                if (key is not null)
                {
                    await line.SendAsync("FindCoordinator", 1, new JsonObject { ["key"] = Fill(key), ["kind"] = kind });
                    _ = await line.ReceiveAsync();
                }
            }
        }
    }

    /// <summary>
    /// A follower gives the batches that it knows to be committed, and learns of the newest a moment after their producer.
    /// </summary>
    private bool IsBehind(JsonObject answer, JsonObject step)
    {
        string[] batches = ["topics", "*", "partitions", "*", "records", "*"];
        int given = Places(answer, batches).Count();
        return others.Count > 0 && given > 0 && given < Places(step["answer"], batches).Count();
    }

    /// <summary>Each node lists the groups and transactions that it coordinates, and clients ask all nodes.</summary>
    private async Task ListOthersAsync(JsonObject answer, JsonObject step)
    {
        (string api, string list) = (step["ask"]!.ToString(), answer.ContainsKey("groups") ? "groups" : "txns");
        foreach (IPEndPoint other in others)
        {
            KafkaLine line = await LineAsync(other.ToString(), other);
            await line.SendAsync(api, Version(step), With(step));
            foreach (JsonNode? item in (JsonArray)(await line.ReceiveAsync())[list]!)
            {
                ((JsonArray)answer[list]!).Add(item!.DeepClone());
            }
        }
    }

    private async Task MakeAsync(string on, JsonObject step)
    {
        KafkaLine line = await LineAsync(on);
        JsonObject topic = new()
        {
            ["name"] = Fill(step["make"]),
            ["partitions"] = step["partitions"]?.GetValue<int>() ?? 1,
            ["replicas"] = -1,
            ["configs"] = new JsonArray(
            [
                .. (step["configs"] as JsonObject ?? [])
                .Select(config => new JsonObject { ["name"] = config.Key, ["value"] = config.Value!.ToString() }),
            ]),
        };
        await line.SendAsync("CreateTopics", 5, new JsonObject { ["topics"] = new JsonArray(topic), ["timeout"] = 30_000 });
        Errors(await line.ReceiveAsync()).ShouldAllBe(error => error == 0, "the topic could not be made");
        JsonObject places = new()
        {
            ["ask"] = "ListOffsets",
            ["v"] = 5,
            ["again"] = new JsonArray(3, 5, 6),
            ["with"] = new JsonObject
            {
                ["topics"] = new JsonArray(new JsonObject
                {
                    ["name"] = Fill(step["make"]),
                    ["partitions"] = new JsonArray(
                    [
                        .. Enumerable.Range(0, topic["partitions"]!.GetValue<int>())
                        .Select(number => new JsonObject { ["index"] = number, ["time"] = -1 }),
                    ]),
                }),
            },
        };
        Errors(await AskAsync(line, places)).ShouldAllBe(error => error == 0, "the topic has no leader");
    }

    private JsonNode? Fill(JsonNode? value) => value switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Fill(field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Fill)]),
        JsonValue text when text.GetValueKind() == System.Text.Json.JsonValueKind.String =>
            _names.OrderByDescending(name => name.Key.Length)
                .Aggregate(text.ToString(), (filled, name) => filled.Replace(name.Key, name.Value, StringComparison.Ordinal)),
        _ => value?.DeepClone(),
    };

    private void Check(JsonObject step, JsonObject answer, string place)
    {
        foreach ((string name, JsonNode? path) in step["bind"] as JsonObject ?? [])
        {
            string[] way = path!.ToString().Split('.');
            JsonNode value = Places(answer, way).Single()!;
            _names[name] = value.ToString();
            if (value.GetValueKind() == System.Text.Json.JsonValueKind.Number)
            {
                _numbers[name] = (way[^1], value.ToString());
            }
        }

        HashSet<string> kept = [.. (step["keep"] as JsonArray ?? []).Select(name => name!.ToString())];
        JsonNode tidy = Tidy(answer, null, kept)!;
        foreach (string free in (step["free"] as JsonArray ?? []).Select(path => path!.ToString()))
        {
            string[] way = free.Split('.');
            foreach (JsonNode? at in Places(tidy, way[..^1]))
            {
                if (at is JsonArray items)
                {
                    items[int.Parse(way[^1], CultureInfo.InvariantCulture)] = "*";
                }
                else if (at is JsonObject fields && fields.ContainsKey(way[^1]))
                {
                    fields[way[^1]] = "*";
                }
            }
        }

        Arrange(tidy, step["sort"]?.ToString(), (items, key) => items.OrderBy(item => item![key]!.ToString(), StringComparer.Ordinal));
        Arrange(
            tidy,
            step["only"]?.ToString(),
            (items, key) => items.Where(item => item![key]!.ToString().Contains('$', StringComparison.Ordinal)));
        Compare(step["answer"], tidy, place);
    }

    private static void Arrange(JsonNode answer, string? what, Func<IEnumerable<JsonNode?>, string, IEnumerable<JsonNode?>> arrange)
    {
        if (what?.Split(' ') is [string path, string key] && Places(answer, path.Split('.')).Single() is JsonArray list)
        {
            JsonNode?[] arranged = [.. arrange(list, key)];
            list.Clear();
            foreach (JsonNode? item in arranged)
            {
                list.Add(item);
            }
        }
    }

    /// <summary>An answer without what differs from broker to broker, and with names in place of what is new in each run.</summary>
    private JsonNode? Tidy(JsonNode? value, string? field, HashSet<string> kept) => value switch
    {
        JsonObject fields => new JsonObject(fields
            .Where(item =>
                !Free.Contains(item.Key)
                    || kept.Contains(item.Key)
                    || (item.Key == "leader" && item.Value?.GetValueKind() == System.Text.Json.JsonValueKind.String))
            .Select(item => KeyValuePair.Create(item.Key, Tidy(item.Value, item.Key, kept)))),
        JsonArray items => new JsonArray([.. items.Select(item => Tidy(item, field, kept))]),
        JsonValue text when text.GetValueKind() == System.Text.Json.JsonValueKind.String =>
            _names.Where(name => name.Value.Length > 0 && !_numbers.ContainsKey(name.Key)).OrderByDescending(name => name.Value.Length)
                .Aggregate(text.ToString(), (tidy, name) => tidy.Replace(name.Value, name.Key, StringComparison.Ordinal)),
        JsonValue number
            when number.GetValueKind() == System.Text.Json.JsonValueKind.Number
                && _numbers.FirstOrDefault(known => known.Value == (field, number.ToString())).Key is { } name => name,
        _ => value?.DeepClone(),
    };

    private void Compare(JsonNode? wanted, JsonNode? got, string path)
    {
        if (wanted?.ToString() == "*")
        {
            return;
        }

        if (wanted is JsonObject right && got is JsonObject here)
        {
            bool isError = right["error"] is { } error && error.ToString() != "0";
            foreach (string name in right.Select(field => field.Key).Union(here.Select(field => field.Key), StringComparer.Ordinal))
            {
                if (name is "error" or "index" || !isError || !SaysNothing(right[name]))
                {
                    Compare(right[name], here[name], $"{path}.{name}");
                }
            }
        }
        else if (wanted is JsonArray list && got is JsonArray other && list.Count == other.Count)
        {
            for (int i = 0; i < list.Count; i++)
            {
                Compare(list[i], other[i], $"{path}[{i}]");
            }
        }
        else if (wanted?.ToJsonString() != got?.ToJsonString())
        {
            _differences.Add($"{path}: {wanted?.ToJsonString() ?? "null"} is right, here {got?.ToJsonString() ?? "null"}");
        }
    }

    /// <summary>Beside an error these are not compared.</summary>
    private static bool SaysNothing(JsonNode? value) => value?.ToJsonString() is null or "\"\"" or "[]" or "0" or "-1" or "false";

    private static long Number(JsonNode value) => long.Parse(value.ToString(), CultureInfo.InvariantCulture);

    private static IEnumerable<long> Errors(JsonNode? value) => value switch
    {
        JsonObject fields => fields.SelectMany(field => field.Key == "error" ? [Number(field.Value!)] : Errors(field.Value)),
        JsonArray items => items.SelectMany(Errors),
        _ => [],
    };

    private static IEnumerable<JsonNode?> Places(JsonNode? value, IEnumerable<string> path)
    {
        string? next = path.FirstOrDefault(part => part.Length > 0);
        return next is null ? [value] : value switch
        {
            JsonArray items when next == "*" => items.SelectMany(item => Places(item, path.Skip(1))),
            JsonArray items => int.Parse(next, CultureInfo.InvariantCulture) is var at && at < items.Count
                ? Places(items[at], path.Skip(1))
                : [],
            JsonObject fields when fields.ContainsKey(next) => Places(fields[next], path.Skip(1)),
            _ => [],
        };
    }
}
