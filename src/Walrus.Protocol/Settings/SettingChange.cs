namespace Walrus.Protocol;

/// <summary>A change to one setting: keep it (<see langword="default"/>), set a value, or reset it to the default.</summary>
public readonly record struct SettingChange<T>
    where T : struct
{
    /// <summary>Creates a change that sets the value. Null resets the setting to its default.</summary>
    public SettingChange(T? value)
    {
        IsGiven = true;
        Value = value;
    }

    /// <summary>False when the setting stays as it is.</summary>
    public bool IsGiven { get; }

    /// <summary>The new value, or null to reset the setting to its default. Meaningful only if <see cref="IsGiven"/> is true.</summary>
    public T? Value { get; }

    /// <summary>The setting after the change, given that it was <paramref name="own"/> before.</summary>
    public T? Over(T? own) => IsGiven ? Value : own;
}
