using Walrus.Storage;

namespace Walrus.Node.Options;

/// <summary>
/// The value of <c>--journal-backend</c>. A null backend means <c>auto</c>. The struct exists because the flag parser cannot return null as
/// a value.
/// </summary>
internal readonly record struct BackendChoice(JournalBackend? Backend)
{
    /// <summary>Reads a backend's name, or <c>auto</c>.</summary>
    public static bool TryParse(string text, out BackendChoice choice)
    {
        choice = new BackendChoice(text switch
        {
            "mapped" => JournalBackend.Mapped,
            "mapped-reads" => JournalBackend.MappedReads,
            "positioned" => JournalBackend.Positioned,
            "io-uring" => JournalBackend.IoUring,
            _ => null,
        });
        return choice.Backend is not null || text == "auto";
    }

    /// <summary>Returns the command-line spelling.</summary>
    public override string ToString() => Backend switch
    {
        null => "auto",
        JournalBackend.MappedReads => "mapped-reads",
        JournalBackend.IoUring => "io-uring",
        { } other => other.ToString().ToLowerInvariant(),
    };
}
