namespace Walrus.Storage;

/// <summary>
/// A scope in which one thread's writes share a single flush, returned by <see cref="LogEngine.BeginGroup"/>. Dispose it promptly, on the
/// same thread.
/// </summary>
public ref struct WriteGroup
{
    private Lock.Scope _scope;

    internal WriteGroup(Lock together) => _scope = together.EnterScope();

    /// <summary>Ends the group and lets the journal write it.</summary>
    public void Dispose() => _scope.Dispose();
}
