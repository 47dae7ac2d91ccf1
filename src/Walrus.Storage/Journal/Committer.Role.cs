namespace Walrus.Storage.Journal;

/// <content>Lends the role to a caller that writes directly, without the queue.</content>
internal sealed partial class Committer
{
    private const int RoleLooksMax = 50;
    private const int RoleLookSpins = 10;
    private static readonly TimeSpan RolePatience = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Takes the role for a write without a queue; <see cref="ReturnRole"/> follows. False when another thread holds it for longer than a moment, or anything
    /// waits: a caller's earlier appends may be among it, and nothing may overtake them. False for good once the engine has stopped or failed.
    /// </summary>
    /// <param name="blocks">
    /// The caller blocks until its append is done, so it may sleep until the role is free. With more writers than cores the holder is often not running; the
    /// queue would then cost every append two changes of threads.
    /// </param>
    public bool TryTakeRole(bool blocks)
    {
        if (!(blocks ? !_hasQueued && !_isGroupRunning && _role.TryEnter(RolePatience) : TryEnterRole()))
        {
            return false;
        }

        if (_hasQueued || _pending.Count > 0 || _isStopped || _health.Failure is not null)
        {
            _role.Exit();
            return false;
        }

        return true;
    }

    /// <summary>Gives back what <see cref="TryTakeRole"/> took.</summary>
    public void ReturnRole() => _role.Exit();

    /// <summary>Another caller's write takes a fraction of a microsecond, so it is worth a look or two; a group takes long.</summary>
    private bool TryEnterRole()
    {
        for (int look = 0; look < RoleLooksMax; look++)
        {
            if (_hasQueued || _isGroupRunning)
            {
                return false;
            }

            if (_role.TryEnter())
            {
                return true;
            }

            Thread.SpinWait(RoleLookSpins);
        }

        return false;
    }
}
