using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Transcripts;

/// <summary>
/// A conversation with a node as text that people read and review: <c>&gt; </c> begins a request, <c>&lt; </c> each line of its answer, and
/// everything else is for the reader. Playing it gives the text with the answers of today, which differs from the one before where the
/// product does.
/// <para> <c>{name}</c> in an answer stands for a word that may be another each time; from there on it stands for that word, in requests
/// too. <c>{*}</c> stands for any text, and in JSON <c>"{*}"</c> for any value. <c>?&gt; </c> begins a request that is repeated until its
/// answer is the expected one, for what takes its time. JSON is written with line breaks. </para>
/// </summary>
/// <param name="ask">Sends a request and gives its answer.</param>
/// <param name="isOfOlderBuild">The answers were given by an older build: what JSON objects have got since then is left out.</param>
public sealed class Transcript(Func<string, Task<string?>> ask, bool isOfOlderBuild = false)
{
    private const string Request = "> ";
    private const string Repeated = "?> ";
    private const string Answer = "< ";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Holes _holes = new();

    /// <summary>
    /// Has a file compared with what is said today, or, with <c>WALRUS_ACCEPT=1</c>, written anew, to be reviewed as a diff.
    /// </summary>
    public static async Task CheckAsync(string path, Func<string, Task<string>> play)
    {
        string before = await File.ReadAllTextAsync(path);
        string now = await play(before);
        if (Environment.GetEnvironmentVariable("WALRUS_ACCEPT") == "1")
        {
            await File.WriteAllTextAsync(path, now);
        }
        else if (Difference(before, now) is { } difference)
        {
            throw new InvalidOperationException(
                $"{path}: {difference}\nIf that is meant, run the test with WALRUS_ACCEPT=1 and commit the diff.");
        }
    }

    /// <summary>The text with what is answered now.</summary>
    public async Task<string> PlayAsync(string text)
    {
        StringBuilder now = new();
        string[] lines = text.TrimEnd('\n').Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            now.Append(lines[i]).Append('\n');
            bool isRepeated = lines[i].StartsWith(Repeated, StringComparison.Ordinal);
            if (!isRepeated && !lines[i].StartsWith(Request, StringComparison.Ordinal))
            {
                continue;
            }

            int end = i + 1;
            while (end < lines.Length && IsAnswer(lines[end]))
            {
                end++;
            }

            string expected =
                string.Join('\n', lines[(i + 1)..end].Select(line => line.Length < Answer.Length ? "" : line[Answer.Length..]));
            string request = _holes.Fill(lines[i][(isRepeated ? Repeated : Request).Length..]);
            foreach (string line in (await AnswerAsync(request, expected, isRepeated)).Split('\n'))
            {
                now.Append(line.Length == 0 ? "<" : Answer + line).Append('\n');
            }

            i = end - 1;
        }

        return now.ToString();
    }

    /// <summary>The first lines that differ, with the request that they belong to; null when none do.</summary>
    private static string? Difference(string before, string now)
    {
        string[] expected = before.TrimEnd('\n').Split('\n');
        string[] said = now.TrimEnd('\n').Split('\n');
        int at = expected.Zip(said).TakeWhile(pair => pair.First == pair.Second).Count();
        if (at == expected.Length && at == said.Length)
        {
            return null;
        }

        string request = said.Take(at + 1).LastOrDefault(line => !IsAnswer(line) && line.Contains(Request, StringComparison.Ordinal)) ?? "";
        return $"line {at + 1}, after '{request}'\n  expected: {string.Join("\n            ", expected.Skip(at).Take(4))}\n  answered: "
            + $"{string.Join("\n            ", said.Skip(at).Take(4))}";
    }

    /// <summary><c>&lt;</c> alone is an empty line.</summary>
    private static bool IsAnswer(string line) => line == "<" || line.StartsWith(Answer, StringComparison.Ordinal);

    private async Task<string> AnswerAsync(string request, string expected, bool isRepeated)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            string answer = await ask(request) ?? "(the node closed the connection)";
            string merged = answer.StartsWith('{') ? Merge(expected, answer) : _holes.Matches(expected, answer) ? expected : answer;
            if (!isRepeated || merged == expected || TimeProvider.System.GetElapsedTime(began) > Wait.Timeout)
            {
                return merged;
            }

            await Task.Delay(Pause);
        }
    }

    private string Merge(string expected, string answer)
    {
        JsonNode? before = null;
        try
        {
            before = JsonNode.Parse(expected);
        }
        catch (JsonException)
        {
            // A new request, or one that was answered otherwise.
        }

        StringBuilder text = new();
        JsonLines.Write(text, Merge(before, JsonNode.Parse(answer)), 0);
        return text.ToString();
    }

    /// <summary>What is answered, with the holes that were expected in its place.</summary>
    private JsonNode? Merge(JsonNode? before, JsonNode? now)
    {
        switch (before, now)
        {
            case (JsonValue value, _) when value.GetValueKind() == JsonValueKind.String
                && Holes.IsHole(value.GetValue<string>())
                && now is not null:
                return _holes.Matches(value.GetValue<string>(), now is JsonValue ? now.ToString() : "")
                    || value.GetValue<string>() == Holes.Any ? value.DeepClone() : now.DeepClone();
            case (JsonObject expected, JsonObject answered):
                JsonObject merged = [];
                foreach ((string name, JsonNode? value) in answered)
                {
                    if (!isOfOlderBuild || expected.ContainsKey(name))
                    {
                        merged[name] = Merge(expected[name], value);
                    }
                }

                return merged;
            case (JsonArray expected, JsonArray answered):
                return new JsonArray([.. answered.Select((value, i) => Merge(i < expected.Count ? expected[i] : null, value))]);
            default:
                return now?.DeepClone();
        }
    }
}
