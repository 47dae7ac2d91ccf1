using System.ComponentModel;

namespace Walrus.Storage;

/// <summary>
/// No longer thrown: all codecs ship with the program. Release 0.1.0 threw it for compressed entries whose system library was not
/// installed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CodecMissingException(string library, string package, string path, long position, TopicName topic, Offset offset)
    : StorageException(
        $"'{path}' at byte {position} (topic {topic}, offset {offset}) is compressed and {library} is not installed here. "
        + $"Install it (on Debian and Ubuntu: {package}) and open the store again; nothing is damaged.")
{
    /// <summary>The missing library, such as <c>libzstd</c>.</summary>
    public string Library { get; } = library;

    /// <summary>The Debian and Ubuntu package that provides the missing library.</summary>
    public string Package { get; } = package;

    /// <summary>The path of the data file that contains the compressed batch.</summary>
    public string Path { get; } = path;

    /// <summary>The byte position of the compressed batch in the file.</summary>
    public long Position { get; } = position;

    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The first offset of the batch.</summary>
    public Offset Offset { get; } = offset;
}
