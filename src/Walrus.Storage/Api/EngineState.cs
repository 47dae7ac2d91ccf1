namespace Walrus.Storage;

/// <summary>The lifecycle state of an engine.</summary>
public enum EngineState
{
    /// <summary>Accepts reads and writes.</summary>
    Open,

    /// <summary>A flush or write failed: reads only, until reopened.</summary>
    Failed,

    /// <summary>Disposed.</summary>
    Closed,
}
