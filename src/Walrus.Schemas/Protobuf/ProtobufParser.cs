using System.Text;
using Google.Protobuf.Reflection;

namespace Walrus.Schemas;

/// <summary>Parses <c>.proto</c> text with protobuf-net, and protects that recursive parser from deep nesting.</summary>
internal static class ProtobufParser
{
    /// <summary>The file name that Confluent's registry gives to every schema.</summary>
    private const string FileName = "default";

    /// <summary>Returns why the text's imports cannot be resolved safely, or null.</summary>
    public static string? FindImportProblem(string text, List<(string Name, string Text)> dependencies)
    {
        string stripped = StripComments(text);
        return Guard(() => ProtobufImportGraph.FindProblem([(FileName, stripped)], new ProtobufImports(dependencies)));
    }

    /// <summary>Parses text that has passed <see cref="FindImportProblem"/>.</summary>
    public static ProtobufFile Parse(string text, List<(string Name, string Text)> dependencies)
    {
        FileDescriptorSet set = new ProtobufImports(dependencies).CreateSet();
        string stripped = StripComments(text);
        ProtoBuf.Reflection.Error[] errors = Guard(() =>
        {
            _ = set.Add(FileName, includeInOutput: true, new StringReader(stripped));
            set.Process();
            return set.GetErrors();
        });
        return errors.FirstOrDefault(static error => error.IsError) is { } first
            ? throw new SchemaException($"{(first.File == FileName ? "" : first.File + ", ")}line {first.LineNumber}: {first.Message}")
            : new ProtobufFile(set.Files[0], set.Files.Skip(1));
    }

    /// <summary>Reads a binary descriptor without validating it.</summary>
    public static ProtobufFile ParseDescriptor(byte[] bytes, List<(string Name, string Text)> dependencies)
    {
        FileDescriptorProto file = Guard(() => FileDescriptorSet.Serializer.Deserialize<FileDescriptorProto>(bytes.AsMemory()));
        ProtobufImports sources = new(dependencies);
        IEnumerable<(string, string?)> roots = file.Dependencies.Select(static name => (name, (string?)null));
        if (Guard(() => ProtobufImportGraph.FindProblem(roots, sources)) is { } problem)
        {
            throw new SchemaException(problem);
        }

        FileDescriptorSet imports = sources.CreateSet();
        return new ProtobufFile(file, Guard(() =>
        {
            file.Dependencies.ForEach(name => imports.Add(name));
            imports.Process();
            return imports.Files;
        }));
    }

    public static byte[] Serialize(object descriptor)
    {
        using MemoryStream bytes = new();
        FileDescriptorSet.Serializer.Serialize(bytes, descriptor);
        return bytes.ToArray();
    }

    /// <summary>
    /// Converts parser failures to schema errors. The catch is broad, because protobuf-net does not document which exceptions malformed
    /// input causes.
    /// </summary>
    private static T Guard<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw new SchemaException($"the schema is neither .proto text nor a base64 descriptor: {failure.Message}");
        }
    }

    /// <summary>
    /// Removes comments and checks the nesting depth. Comments are removed so that protobuf-net cannot interpret them differently and see
    /// brackets that this method did not count.
    /// </summary>
    public static string StripComments(string text)
    {
        StringBuilder kept = new(text.Length);
        int depth = 0;
        for (ReadOnlySpan<char> rest = text; !rest.IsEmpty;)
        {
            int length = rest switch
            {
                ['/', '/', ..] => rest.IndexOfAny('\n', '\r') is >= 0 and var end ? end : rest.Length,
                ['/', '*', ..] => rest[2..].IndexOf("*/", StringComparison.Ordinal) is >= 0 and var end
                    ? end + 4
                    : throw new SchemaException("a comment is not closed"),
                ['"' or '\'', ..] => LengthOfString(rest),
                _ => 1,
            };
            depth = Math.Max(0, depth + rest[0] switch { '{' or '[' or '<' => 1, '}' or ']' or '>' => -1, _ => 0 });
            if (depth > Limits.SchemaDepthMax)
            {
                throw new SchemaException($"the text is nested more than {Limits.SchemaDepthMax} levels deep");
            }

            if (rest[0] == '/' && length > 1)
            {
                _ = kept.Append(' ').Append('\n', rest[..length].Count('\n'));
            }
            else
            {
                _ = kept.Append(rest[..length]);
            }

            rest = rest[length..];
        }

        return kept.ToString();
    }

    private static int LengthOfString(ReadOnlySpan<char> text)
    {
        bool isEscaped = false;
        for (int at = 1; at < text.Length && text[at] is not ('\n' or '\r'); at++)
        {
            if (text[at] == text[0] && !isEscaped)
            {
                return at + 1;
            }

            isEscaped = !isEscaped && text[at] == '\\';
        }

        throw new SchemaException("a string is not closed on its line");
    }
}
