namespace Walrus.Storage.Files;

/// <summary>A directory that is held open, so that its removal can be noticed; <see cref="IFileSystem.Lock"/> returns one where that can happen.</summary>
internal interface IHeldPlace
{
    /// <summary>The directory.</summary>
    string Directory { get; }

    /// <summary>True when what is held is no longer found where it was. Never waits for a volume.</summary>
    bool IsGone { get; }
}
