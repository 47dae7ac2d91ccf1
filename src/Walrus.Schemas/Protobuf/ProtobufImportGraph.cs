namespace Walrus.Schemas;

/// <summary>Loads the files that a schema imports, from its references and the built-in files. Each file is parsed once.</summary>
internal sealed class ProtobufImportGraph(List<(string Name, string Text)> references, SchemaBudget budget)
{
    /// <summary>Leaves room for the well-known files below the deepest chain of references.</summary>
    private const int DepthMax = 2 * SchemaLimits.DepthMax;

    private readonly ILookup<string, (string Name, string Text)> _references =
        references.ToLookup(static reference => reference.Name, StringComparer.OrdinalIgnoreCase);

    private readonly Dictionary<string, ProtoFile> _files = new(StringComparer.Ordinal);

    /// <summary>Runs <paramref name="step"/>, and adds the name of an imported file to its error.</summary>
    public static void InFile(string name, Action step)
    {
        try
        {
            step();
        }
        catch (SchemaException failure) when (name != ProtoFile.RootName && failure.Message.StartsWith("line ", StringComparison.Ordinal))
        {
            throw new SchemaException($"{name}, {failure.Message}");
        }
    }

    /// <summary>Loads all that <paramref name="root"/> imports at any depth. Returns the root and the newly loaded files.</summary>
    public List<ProtoFile> Load(ProtoFile root)
    {
        _files[ProtoFile.RootName] = root;
        List<ProtoFile> loaded = [root];
        for (int index = 0; index < loaded.Count; index++)
        {
            Load(loaded[index].Imports.Select(static import => import.Path), loaded);
            if (FindUnmatchedImport(loaded[index]) is not null)
            {
                budget.Spend(references.Count);
                Load(references.Select(static reference => reference.Name), loaded);
            }
        }

        return loaded;
    }

    /// <summary>Returns the first import of a loaded file that names neither a reference nor a built-in file, or null.</summary>
    public string? FindUnmatchedImport(ProtoFile file) => file.Imports.Find(import => !_files.ContainsKey(import.Path))?.Path;

    /// <summary>
    /// Returns the files whose names <paramref name="file"/> can use: itself, its imports, and their public imports. With
    /// <paramref name="isStrict"/>, every import must match a file by name.
    /// </summary>
    public List<ProtoFile> VisibleFrom(ProtoFile file, bool isStrict)
    {
        List<ProtoFile> visible = [file];
        HashSet<ProtoFile> seen = [file];
        for (int index = 0; index < visible.Count; index++)
        {
            budget.Spend(visible[index].Imports.Count);
            foreach (ProtoImport import in visible[index].Imports.Where(import => index == 0 || import.Kind == ProtoImportKind.Public))
            {
                ProtoFile[] imported = _files.TryGetValue(import.Path, out ProtoFile? named) ? [named]
                    : isStrict ? []
                    : OtherReferences(visible[index]);
                SchemaException.Require(imported.Length > 0, $"the import '{import.Path}' is not found: add a reference with that name");
                visible.AddRange(imported.Where(seen.Add));
            }
        }

        return visible;
    }

    /// <summary>Describes a cycle or an overlong chain among the loaded imports. Returns null if there is none.</summary>
    public string? FindDefect(ProtoFile root) => Visit(root, path: [], seen: []);

    private void Load(IEnumerable<string> paths, List<ProtoFile> loaded)
    {
        foreach (string path in paths.Where(path => !_files.ContainsKey(path)))
        {
            (string name, string? text) = FindSource(path);
            if (text is not null && !_files.ContainsKey(name))
            {
                InFile(name, () => loaded.Add(ProtobufParser.Parse(name, text, budget)));
                _files[name] = loaded[^1];
            }

            if (_files.TryGetValue(name, out ProtoFile? file))
            {
                _files[path] = file;
            }
        }
    }

    /// <summary>
    /// Returns the references that a file does not import by name. They stand in for its unmatched imports, because Confluent's registry
    /// does not require the name of a reference to match an import.
    /// </summary>
    private ProtoFile[] OtherReferences(ProtoFile file)
    {
        budget.Spend(references.Count + file.Imports.Count);
        IEnumerable<ProtoFile> named = file.Imports.Select(import => _files.GetValueOrDefault(import.Path)).OfType<ProtoFile>();
        return [.. references.Select(reference => _files[reference.Name]).Except([file, _files[ProtoFile.RootName], .. named])];
    }

    private string? Visit(ProtoFile file, List<ProtoFile> path, HashSet<ProtoFile> seen)
    {
        if (path.IndexOf(file) is >= 0 and var start)
        {
            string cycle = string.Join(" -> ", path[start..].Append(file).Select(static one => one.Name));
            return $"the imports form a cycle: {cycle}; move the shared types to a separate file";
        }

        if (!seen.Add(file))
        {
            return null;
        }

        if (path.Count == DepthMax)
        {
            return $"the imports are more than {DepthMax} levels deep";
        }

        path.Add(file);
        foreach (ProtoImport import in file.Imports)
        {
            if (_files.TryGetValue(import.Path, out ProtoFile? imported) && Visit(imported, path, seen) is { } defect)
            {
                return defect;
            }
        }

        path.RemoveAt(path.Count - 1);
        return null;
    }

    /// <summary>Prefers a reference to a built-in file, and the exact name to one that differs in case.</summary>
    private (string Name, string? Text) FindSource(string path)
    {
        if (path.Equals(ProtoFile.RootName, StringComparison.OrdinalIgnoreCase))
        {
            return (ProtoFile.RootName, null);
        }

        IEnumerable<(string Name, string Text)> similar = _references[path];
        budget.Spend(similar.Count());
        string? text = similar.LastOrDefault(reference => reference.Name == path).Text ?? ProtobufBuiltInFiles.Find(path);
        if (text is null && similar.Any())
        {
            return similar.Last();
        }

        return (path, text);
    }
}
