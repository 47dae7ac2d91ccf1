using System.Globalization;

namespace Walrus.Kafka.Tests.Layouts;

/// <summary>Reads docs/internals/formats/kafka-messages.txt, whose first lines explain the notation.</summary>
internal static class LayoutFile
{
    public static IReadOnlyDictionary<int, Layout> All { get; } = Read(Path.Combine(AppContext.BaseDirectory, "kafka-messages.txt"));

    private static Dictionary<int, Layout> Read(string path)
    {
        string[] lines = [.. File.ReadAllLines(path).Where(line => !line.StartsWith('#'))];
        Dictionary<int, Layout> layouts = [];
        for (int i = 0; i < lines.Length; i += 3)
        {
            string[] head = lines[i].Split(' ');
            int flexible = head[4] == "none" ? int.MaxValue : int.Parse(head[4], CultureInfo.InvariantCulture);
            int key = int.Parse(head[0], CultureInfo.InvariantCulture);
            layouts.Add(key, new Layout(key, head[1], flexible, Fields(lines[i + 1][1..]), Fields(lines[i + 2][1..])));
        }

        return layouts;
    }

    private static Field[] Fields(string text)
    {
        int at = 0;
        return Fields(text, ref at);
    }

    private static Field[] Fields(string text, ref int at)
    {
        List<Field> fields = [];
        while (true)
        {
            while (at < text.Length && text[at] == ' ')
            {
                at++;
            }

            if (at == text.Length || text[at] is ']' or '}')
            {
                at++;
                return [.. fields];
            }

            fields.Add(One(text, ref at));
        }
    }

    private static Field One(string text, ref int at)
    {
        int? tag = text[at] == '#' ? Number(text, ref at) : null;
        string name = Word(text, ref at);
        int nullable = Nullable(text, ref at);
        Field field;
        if (text[at] == ':')
        {
            at++;
            bool isArray = text[at] == '[';
            at += isArray ? 2 : 0;
            string type = Word(text, ref at);
            field = new Field(name, type, []) { IsArray = isArray, NullableFrom = Math.Min(nullable, Nullable(text, ref at)) };
        }
        else
        {
            bool isArray = text[at++] == '[';
            field = new Field(name, null, Fields(text, ref at)) { IsArray = isArray, NullableFrom = nullable };
        }

        while (at < text.Length && text[at] != ' ')
        {
            field = text[at] switch
            {
                '@' => field with { From = Number(text, ref at) },
                '<' => field with { Until = Number(text, ref at) },
                _ => field with { Default = Rest(text, ref at) },
            };
        }

        return field with { Tag = tag };
    }

    /// <summary>What stands behind the present character, up to the next space.</summary>
    private static string Rest(string text, ref int at)
    {
        int start = at + 1;
        while (at < text.Length && text[at] != ' ')
        {
            at++;
        }

        return text[start..at];
    }

    private static int Nullable(string text, ref int at)
    {
        if (at == text.Length || text[at] != '?')
        {
            return int.MaxValue;
        }

        return at + 1 < text.Length && char.IsAsciiDigit(text[at + 1]) ? Number(text, ref at) : SkipOne(ref at);
    }

    private static int SkipOne(ref int at)
    {
        at++;
        return 0;
    }

    /// <summary>The number behind the present character.</summary>
    private static int Number(string text, ref int at)
    {
        int start = ++at;
        while (at < text.Length && char.IsAsciiDigit(text[at]))
        {
            at++;
        }

        return int.Parse(text.AsSpan(start, at - start), CultureInfo.InvariantCulture);
    }

    private static string Word(string text, ref int at)
    {
        int start = at;
        while (at < text.Length && char.IsAsciiLetterOrDigit(text[at]))
        {
            at++;
        }

        return text[start..at];
    }
}
