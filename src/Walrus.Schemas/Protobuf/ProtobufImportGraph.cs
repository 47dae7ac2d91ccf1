using Google.Protobuf.Reflection;

namespace Walrus.Schemas;

/// <summary>
/// Validates imports before protobuf-net resolves types through them. That library follows every path of imports recursively and does not
/// track visited files. A cycle overflows the stack, and layers of public imports take exponential time.
/// </summary>
internal sealed class ProtobufImportGraph
{
    /// <summary>Leaves room for the well-known files below the deepest chain of references.</summary>
    private const int DepthMax = 2 * Limits.SchemaDepthMax;

    private const int PublicPathsMax = 10_000;

    /// <summary>Ignores case, as protobuf-net does when it looks for a file that it has already loaded.</summary>
    private readonly Dictionary<string, Node> _files = new(StringComparer.OrdinalIgnoreCase);

    private readonly List<Node> _path = [];

    /// <summary>
    /// Returns why the imports of <paramref name="roots"/> cannot be resolved safely, or null. A root without text is loaded by its name.
    /// </summary>
    public static string? FindProblem(IEnumerable<(string Name, string? Text)> roots, ProtobufImports imports)
    {
        // Load breadth-first like protobuf-net, so that both choose the same file among names that differ only in case.
        ProtobufImportGraph graph = new();
        Queue<(string Name, string? Text)> pending = new(roots);
        while (pending.TryDequeue(out (string Name, string? Text) next))
        {
            if (!graph._files.ContainsKey(next.Name) && Load(next.Name, next.Text, imports) is { } file)
            {
                graph._files[next.Name] = file;
                file.Imports.ForEach(name => pending.Enqueue((name, null)));
            }
        }

        return graph._files.Values.Select(graph.Visit).FirstOrDefault(static problem => problem is not null);
    }

    /// <summary>Parses one file alone to list its imports. Returns null if the file does not exist.</summary>
    private static Node? Load(string name, string? text, ProtobufImports imports)
    {
        FileDescriptorSet set = imports.CreateSet();
        if (!set.Add(name, includeInOutput: false, text is null ? null : new StringReader(text)))
        {
            return null;
        }

        Node node = new(name);
        FileDescriptorProto file = set.Files[0];
        if (file.HasImports())
        {
            file.Name = "\n"; // No import can contain a line break, so the file cannot find itself.
            set.ImportValidator = import =>
            {
                node.Imports.Add(import);
                return false;
            };
            set.Process();
            node.PublicImports.UnionWith((file.PublicDependencies ?? []).Select(index => file.Dependencies[index]));
        }

        return node;
    }

    private string? Visit(Node file)
    {
        if (file.PublicPaths > 0)
        {
            return null;
        }

        if (_path.IndexOf(file) is >= 0 and var start)
        {
            string cycle = string.Join(" -> ", _path[start..].Append(file).Select(static node => node.Name));
            return $"the imports form a cycle: {cycle}; move the shared types to a separate file";
        }

        if (_path.Count == DepthMax)
        {
            return $"the imports are more than {DepthMax} levels deep";
        }

        int paths = 1;
        _path.Add(file);
        foreach (string name in file.Imports.Where(_files.ContainsKey))
        {
            if (Visit(_files[name]) is { } problem)
            {
                return problem;
            }

            paths += file.PublicImports.Contains(name) ? _files[name].PublicPaths : 0;
        }

        _path.RemoveAt(_path.Count - 1);
        file.PublicPaths = paths;
        return paths > PublicPathsMax ? $"{file.Name} has more than {PublicPathsMax} paths of public imports; use plain imports" : null;
    }

    private sealed class Node(string name)
    {
        public string Name => name;

        public List<string> Imports { get; } = [];

        public HashSet<string> PublicImports { get; } = new(StringComparer.Ordinal);

        /// <summary>The number of paths of public imports that start here, including the empty one. Zero until it is known.</summary>
        public int PublicPaths { get; set; }
    }
}
