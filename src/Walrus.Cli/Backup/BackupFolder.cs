using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;

namespace Walrus.Cli.Backup;

/// <summary>
/// A backup directory. <c>backups</c> holds one manifest per backup, and <c>topics</c> holds shared segment files. Files are owner-only
/// because manifests contain credentials.
/// </summary>
internal sealed class BackupFolder : IDisposable
{
    private const string LockName = "lock";
    private const string ManifestsName = "backups";
    private const string Suffix = ".json";
    private const string PartSuffix = ".part";
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss.fff'Z'";
    private const int ChecksumChars = 9; // Eight digits and the end of the line.

    private readonly FileStream? _lock;

    private BackupFolder(string path, FileStream? held)
    {
        Path = path;
        _lock = held;
    }

    public string Path { get; }

    private bool IsThere => Directory.Exists(Manifests) && Directory.Exists(Topics);

    private string Manifests => System.IO.Path.Combine(Path, ManifestsName);

    private string Topics => System.IO.Path.Combine(Path, "topics");

    /// <summary>Opens a folder to read it.</summary>
    /// <exception cref="BackupException">There are no backups in it.</exception>
    public static BackupFolder Read(string path)
    {
        var folder = new BackupFolder(path, held: null);
        return folder.IsThere
            ? folder
            : throw new BackupException($"{path} holds no backups: create one with `backup {path}`") { IsUsage = true };
    }

    /// <summary>Locks the directory for writing, and creates it if needed.</summary>
    /// <exception cref="BackupException">Another backup runs there, it holds something else, or it cannot be written.</exception>
    public static BackupFolder Write(string path)
    {
        try
        {
            if (File.Exists(path)
                || (Directory.Exists(path)
                    && !new BackupFolder(path, null).IsThere
                    && Directory.EnumerateFileSystemEntries(path)
                        .Any(entry => System.IO.Path.GetFileName(entry) is not (LockName or ManifestsName or "lost+found"))))
            {
                throw new BackupException($"{path} contains other files: choose a new or empty directory") { IsUsage = true };
            }

            MakeOwn(path);
            var folder = new BackupFolder(path, Hold(System.IO.Path.Combine(path, LockName)));
            MakeOwn(folder.Manifests);
            MakeOwn(folder.Topics);
            return folder;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(path, exception);
        }
    }

    /// <summary>Returns the readable backups, oldest first, and reports the others to <paramref name="damaged"/>.</summary>
    public IReadOnlyList<BackupManifest> Load(Action<string> damaged)
    {
        var manifests = new List<BackupManifest>();
        foreach (var file in Directory.EnumerateFiles(Manifests, "*" + Suffix).Order(StringComparer.Ordinal))
        {
            if (TryLoad(file, out var manifest, out var problem))
            {
                manifests.Add(manifest);
            }
            else
            {
                damaged($"{file} {problem}");
            }
        }

        return manifests;
    }

    /// <summary>Durably commits a backup. The directories of its segment files are flushed before the manifest is written.</summary>
    public async Task SaveAsync(BackupManifest manifest)
    {
        foreach (var folder in manifest.Files.Select(file => FolderOf(file.Topic.Saved.Uuid)).Distinct(StringComparer.Ordinal)
            .Append(Topics).Append(Path))
        {
            DirectoryFlush.Run(folder);
        }

        var json = JsonSerializer.SerializeToUtf8Bytes(manifest, BackupJson.Default.BackupManifest);
        await using var file = Create(PathOf(manifest));
        await file.WriteAsync(json, CancellationToken.None);
        await file.WriteAsync(
            System.Text.Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32C.Compute(json):x8}")),
            CancellationToken.None);
        file.Commit();
        DirectoryFlush.Run(Manifests);
    }

    /// <summary>
    /// Keeps the newest <paramref name="count"/> backups and their files. Always keeps <paramref name="made"/>, even if the clock moved
    /// backwards.
    /// </summary>
    public void Prune(BackupManifest made, int count)
    {
        var unreadable = false;
        BackupManifest[] manifests = [.. Load(_ => unreadable = true).Where(other => other.Time != made.Time), made];
        foreach (var old in manifests.SkipLast(count))
        {
            File.Delete(PathOf(old));
        }

        if (unreadable)
        {
            return; // A backup that cannot be read may need any of the files.
        }

        DirectoryFlush.Run(Manifests); // Otherwise a power failure could restore a manifest whose files are deleted.
        var needed = manifests.TakeLast(count)
            .SelectMany(manifest => manifest.Files)
            .Select(file => PathOf(file.Topic, file.Partition, file.Run))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var topic in Directory.EnumerateDirectories(Topics))
        {
            foreach (var file in Directory.EnumerateFiles(topic).Where(file => !needed.Contains(file)))
            {
                File.Delete(file);
            }

            if (!Directory.EnumerateFileSystemEntries(topic).Any())
            {
                Directory.Delete(topic);
            }
        }
    }

    /// <summary>Returns the path of the backup file that holds one offset range of a partition.</summary>
    public string PathOf(BackupTopic topic, BackupPartition partition, BackupRun run) =>
        PathOf(run.Of(topic.Saved.Uuid, partition.Partition), run.End);

    /// <summary>Lists a topic's segment files, including those of interrupted backups. Checks only headers and trailers.</summary>
    public IReadOnlyList<(int Partition, BackupRun Run)> FilesOf(Guid topic)
    {
        var folder = FolderOf(topic);
        return !Directory.Exists(folder)
            ? []
            : [.. Directory.EnumerateFiles(folder, "*.segment").Select(SegmentFile.TryLook).OfType<(int, BackupRun)>()];
    }

    /// <summary>Creates a segment file whose end offset is not yet known.</summary>
    public BackupFile Create(PortableSegment segment)
    {
        MakeOwn(FolderOf(segment.Topic));
        return Create(PathOf(segment, segment.First));
    }

    public string PathOf(PortableSegment segment, long end) => PathOf(segment, new Offset(end));

    /// <inheritdoc/>
    public void Dispose() => _lock?.Dispose();

    /// <summary>Wraps a write failure in a user-facing error.</summary>
    public static BackupException Unwritable(string path, Exception exception) =>
        new(
            $"cannot write the backup to {path}: {exception.Message.ReplaceLineEndings(" ")}; earlier backups there are unchanged",
            exception);

    private static BackupFile Create(string path) => new(path, path + PartSuffix);

    private static bool TryLoad(string path, [NotNullWhen(true)] out BackupManifest? manifest, out string problem)
    {
        manifest = null;
        var bytes = File.ReadAllBytes(path);
        var json = bytes.AsSpan(0, Math.Max(0, bytes.Length - ChecksumChars));
        if (!bytes.AsSpan(json.Length).SequenceEqual(
            System.Text.Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32C.Compute(json):x8}"))))
        {
            problem = "is corrupt: it does not match its checksum";
            return false;
        }

        try
        {
            manifest = JsonSerializer.Deserialize(json, BackupJson.Default.BackupManifest);
            problem = "was written by a newer version: use that version's walrus-cli";
            manifest = manifest?.Version == BackupManifest.CurrentVersion ? manifest : null;
        }
        catch (JsonException exception)
        {
            problem = $"cannot be read: {exception.Message.ReplaceLineEndings(" ")}";
        }

        return manifest is not null;
    }

    private static FileStream Hold(string path)
    {
        try
        {
            return new FileStream(path, BackupFile.OwnersOnly(FileMode.OpenOrCreate));
        }
        catch (IOException exception)
            when (exception is not (DirectoryNotFoundException or PathTooLongException) && File.Exists(path) && !IsFull(exception))
        {
            throw new BackupException(
                $"another backup to {System.IO.Path.GetDirectoryName(path)} is running: wait until it finishes", exception);
        }
    }

    private static bool IsFull(IOException exception) =>
        exception.HResult == 28 || exception.Message.Contains("space", StringComparison.OrdinalIgnoreCase);

    private static void MakeOwn(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    private string FolderOf(Guid topic) => System.IO.Path.Combine(Topics, topic.ToString());

    private string PathOf(PortableSegment segment, Offset end) => System.IO.Path.Combine(FolderOf(segment.Topic), segment.FileName(end));

    private string PathOf(BackupManifest manifest) =>
        System.IO.Path.Combine(Manifests, manifest.Time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) + Suffix);
}
