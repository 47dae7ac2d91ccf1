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

    /// <summary>True if the change sets or resets the setting. False if it leaves the setting unchanged.</summary>
    public bool IsGiven { get; }

    /// <summary>The new value, or null to reset the setting to its default. Meaningful only if <see cref="IsGiven"/> is true.</summary>
    public T? Value { get; }

    /// <summary>Applies the change to the current value <paramref name="own"/>, and returns the result. Null means the default.</summary>
    public T? Over(T? own) => IsGiven ? Value : own;
}
