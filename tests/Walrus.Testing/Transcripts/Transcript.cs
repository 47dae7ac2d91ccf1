using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Testing.Assertions;

namespace Walrus.Testing.Transcripts;

/// <summary>
/// Requests and responses of a node as reviewable text. <c>&gt; </c> begins a request, and <c>&lt; </c> each line of its response. All
/// other lines are comments. Playing it returns the text with the current responses, so a diff shows how the product has changed.
/// <para><c>{name}</c> in a response captures a token that varies between runs. It then stands for that token, also in requests. <c>{*}</c>
/// matches any text, and <c>"{*}"</c> any JSON value. <c>?&gt; </c> begins a request that is repeated until it gets the expected response.
/// JSON is written with line breaks.</para>
/// </summary>
/// <param name="ask">Sends a request and returns its response.</param>
/// <param name="isOfOlderBuild">Whether an older build wrote the responses. New JSON members are then ignored.</param>
public sealed class Transcript(Func<string, Task<string?>> ask, bool isOfOlderBuild = false)
{
    private const string Request = "> ";
    private const string Repeated = "?> ";
    private const string Answer = "< ";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Holes _holes = new();

    /// <summary>
    /// Compares a file with the current responses. With <c>WALRUS_ACCEPT=1</c>, rewrites it instead, for review as a diff.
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
                $"{path}: {difference}\nIf that is intended, run the test with WALRUS_ACCEPT=1 and commit the diff.");
        }
    }

    /// <summary>Returns the text with the current responses.</summary>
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

    /// <summary>Returns the first lines that differ, with their request, or null if none differ.</summary>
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
        return $"line {at + 1}, after '{request}'\n  expected: {string.Join("\n            ", expected.Skip(at).Take(4))}\n  received: "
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
            // The request is new, or its previous response was not JSON.
        }

        StringBuilder text = new();
        JsonLines.Write(text, Merge(before, JsonNode.Parse(answer)), 0);
        return text.ToString();
    }

    /// <summary>Returns the response with the expected placeholders in place of their values.</summary>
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
