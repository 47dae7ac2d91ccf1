namespace Walrus.Storage;

/// <summary>The lifecycle state of an engine.</summary>
public enum EngineState
{
    /// <summary>Accepts reads and writes.</summary>
    Open,

    /// <summary>A write or flush failed. The engine is read-only until it is reopened.</summary>
    Failed,

    /// <summary>Disposed.</summary>
    Closed,
}
