using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Compares the texts of two schemas line by line.</summary>
public static class SchemaDiff
{
    /// <summary>Bounds time and memory. A larger changed region is shown as removed and added as a whole.</summary>
    private const int CellsMax = 4_000_000;

    /// <summary>Indentation multiplies the size of deeply nested text. The rest of such a text is written compactly.</summary>
    private const int IndentedLevelsMax = 16;

    /// <summary>Splits a stored schema into lines. JSON is indented first.</summary>
    public static string[] LinesOf(SchemaType type, string text)
    {
        if (type == SchemaType.Protobuf)
        {
            return text.TrimEnd('\n').Split('\n');
        }

        ArrayBufferWriter<byte> bytes = new();
        JsonWriterOptions options = new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (Utf8JsonWriter writer = new(bytes, options))
        {
            Indent(JsonText.Parse(text), writer);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan).Split('\n');
    }

    /// <summary>Returns all lines, each after a space if it is unchanged, <c>-</c> if it is removed or <c>+</c> if it is added.</summary>
    public static IReadOnlyList<string> Compare(string[] before, string[] after)
    {
        int head = before.AsSpan().CommonPrefixLength(after, StringComparer.Ordinal);
        int tail = before.Skip(head).Reverse().Zip(after.Skip(head).Reverse()).TakeWhile(static pair => pair.First == pair.Second).Count();
        return [.. Mark(' ', before[..head]), .. Align(before[head..^tail], after[head..^tail]), .. Mark(' ', before[^tail..])];
    }

    private static IEnumerable<string> Mark(char mark, string[] lines) => lines.Select(line => mark + line);

    /// <summary>Keeps a longest common subsequence of the lines.</summary>
    private static List<string> Align(string[] before, string[] after)
    {
        if ((before.Length + 1L) * (after.Length + 1) > CellsMax)
        {
            return [.. Mark('-', before), .. Mark('+', after)];
        }

        int[][] common = [.. Enumerable.Range(0, before.Length + 1).Select(_ => new int[after.Length + 1])];
        for (int i = before.Length - 1; i >= 0; i--)
        {
            for (int j = after.Length - 1; j >= 0; j--)
            {
                common[i][j] = before[i] == after[j] ? common[i + 1][j + 1] + 1 : Math.Max(common[i + 1][j], common[i][j + 1]);
            }
        }

        List<string> lines = [];
        (int left, int right) = (0, 0);
        while (left < before.Length && right < after.Length)
        {
            if (before[left] == after[right])
            {
                lines.Add(' ' + before[left++]);
                right++;
            }
            else
            {
                lines.Add(common[left + 1][right] >= common[left][right + 1] ? '-' + before[left++] : '+' + after[right++]);
            }
        }

        return [.. lines, .. Mark('-', before[left..]), .. Mark('+', after[right..])];
    }

    private static void Indent(JsonElement value, Utf8JsonWriter into)
    {
        if (into.CurrentDepth == IndentedLevelsMax)
        {
            into.WriteRawValue(value.GetRawText(), skipInputValidation: true);
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            into.WriteStartObject();
            foreach (JsonProperty member in value.EnumerateObject())
            {
                into.WritePropertyName(member.Name);
                Indent(member.Value, into);
            }

            into.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            into.WriteStartArray();
            value.EnumerateArray().ToList().ForEach(item => Indent(item, into));
            into.WriteEndArray();
        }
        else
        {
            value.WriteTo(into);
        }
    }
}
