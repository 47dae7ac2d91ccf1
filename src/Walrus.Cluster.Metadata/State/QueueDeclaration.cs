using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// Decides what an application's options change in its group's configs (docs/internals/decisions/0102-one-set-of-queue-defaults.md).
/// They never replace a value that an operator has set. No I/O.
/// </summary>
internal sealed class QueueDeclaration
{
    private readonly QueueSettings _stored;
    private readonly Dictionary<string, string?> _changes = new(StringComparer.Ordinal);

    public QueueDeclaration(QueueSettings stored, IReadOnlyDictionary<string, string> declared)
    {
        _stored = stored;
        foreach ((string name, string value) in declared)
        {
            if (!stored.Configs.TryGetValue(name, out string? present) || (present != value && IsOwned(name)))
            {
                _changes[name] = value;
            }
        }

        // An application drops records only while it asks for that, and only in a group that has never kept any.
        string failed = QueueConfig.FailedRecords.Name;
        if (stored.DeadLetterTopic is not null && !stored.DropsFailed)
        {
            _changes.Remove(failed);
        }
        else if (!declared.ContainsKey(failed) && IsOwned(failed))
        {
            _changes[failed] = null;
        }

        KeepBackoffWithinMax();
    }

    /// <summary>A null value restores the default.</summary>
    public IReadOnlyDictionary<string, string?> Changes => _changes;

    public QueueSettings After => _stored.Declare(_changes);

    /// <summary>True if the consumer must not start without the changes.</summary>
    public bool IsRequired => After.OrdersByKey != _stored.OrdersByKey
        || (_stored.DropsFailed && !After.DropsFailed)
        || (_stored.DeadLetterTopic is null && After.DeadLetterTopic is not null);

    /// <summary>Returns the stored config that keeps a declared one from applying.</summary>
    public string OverriderOf(string name) => name switch
    {
        _ when _stored.Configs.ContainsKey(name) && !IsOwned(name) => name,
        _ when name == QueueConfig.Backoff.Name => QueueConfig.BackoffMax.Name,
        _ when name == QueueConfig.BackoffMax.Name => QueueConfig.Backoff.Name,
        _ => QueueConfig.DeadLetterTopic.Name,
    };

    /// <summary>A group that was configured below format level 5 has no list. The client's defaults can still be recognized.</summary>
    private bool IsOwned(string name)
    {
        if (_stored.Configs.ContainsKey(QueueConfig.Declared.Name) || !_stored.Configs.ContainsKey(QueueConfig.CopiesRecords.Name))
        {
            return _stored.Declared.Contains(name, StringComparer.Ordinal);
        }

        return (name == QueueConfig.Backoff.Name && _stored.Number(QueueConfig.Backoff) == QueueSettings.NativeBackoffMs)
            || (name == QueueConfig.DeliveryLimit.Name && _stored.Number(QueueConfig.DeliveryLimit) == QueueSettings.NativeDeliveryLimit);
    }

    /// <summary>A backoff above its maximum is invalid, so a declared value yields to the stored other one.</summary>
    private void KeepBackoffWithinMax()
    {
        QueueSettings after = _stored.With(_changes);
        int backoff = after.Number(QueueConfig.Backoff);
        int max = after.Number(QueueConfig.BackoffMax);
        if (backoff <= max)
        {
            return;
        }

        (QueueConfig declared, int limit) =
            _changes.ContainsKey(QueueConfig.Backoff.Name) ? (QueueConfig.Backoff, max) : (QueueConfig.BackoffMax, backoff);
        _changes[declared.Name] = limit.ToString(CultureInfo.InvariantCulture);
        if (_stored.Number(declared) == limit)
        {
            _changes.Remove(declared.Name);
        }
    }
}
