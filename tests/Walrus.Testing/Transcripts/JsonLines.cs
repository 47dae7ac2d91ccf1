using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.Testing.Transcripts;

/// <summary>Formats JSON for reading. A value that fits stays on one line, and any other has a line for each member.</summary>
internal static class JsonLines
{
    private const int Width = 120;

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write(StringBuilder text, JsonNode? node, int depth)
    {
        string whole = node?.ToJsonString(Plain) ?? "null";
        if (node is not (JsonObject or JsonArray) || whole.Length + (2 * depth) <= Width)
        {
            text.Append(whole);
            return;
        }

        (string? Name, JsonNode? Value)[] members = node is JsonObject item
            ? [.. item.Select(member => ((string?)member.Key, member.Value))]
            : [.. ((JsonArray)node).Select(value => ((string?)null, value))];
        text.Append(node is JsonObject ? '{' : '[');
        for (int i = 0; i < members.Length; i++)
        {
            text.Append(i == 0 ? "\n" : ",\n").Append(' ', 2 * (depth + 1));
            if (members[i].Name is { } name)
            {
                text.Append(JsonSerializer.Serialize(name, Plain)).Append(": ");
            }

            Write(text, members[i].Value, depth + 1);
        }

        text.Append('\n').Append(' ', 2 * depth).Append(node is JsonObject ? '}' : ']');
    }
}
