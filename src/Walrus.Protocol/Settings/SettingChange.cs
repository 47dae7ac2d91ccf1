namespace Walrus.Protocol;

/// <summary>A change to one setting: keep it (<see langword="default"/>), set a value, or reset it to the default.</summary>
public readonly record struct SettingChange<T>
    where T : struct
{
    /// <summary>A new value; null follows the default again.</summary>
    public SettingChange(T? value)
    {
        IsGiven = true;
        Value = value;
    }

    /// <summary>False when the setting stays as it is.</summary>
    public bool IsGiven { get; }

    /// <summary>The new value; null follows the default. Means something only when <see cref="IsGiven"/>.</summary>
    public T? Value { get; }

    /// <summary>The setting after the change, given that it was <paramref name="own"/> before.</summary>
    public T? Over(T? own) => IsGiven ? Value : own;
}
