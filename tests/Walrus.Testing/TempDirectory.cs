namespace Walrus.Testing;

/// <summary>A new directory in the system's temporary folder. Disposing it deletes it with its content.</summary>
public sealed class TempDirectory : IDisposable
{
    /// <summary>Creates the directory.</summary>
    public TempDirectory() => Path = Directory.CreateTempSubdirectory("walrus-test-").FullName;

    /// <summary>Its full path.</summary>
    public string Path { get; }

    /// <summary>Returns the path of <paramref name="name"/> in the directory, without creating a file.</summary>
    public string File(string name) => System.IO.Path.Combine(Path, name);

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Path, recursive: true);
}
