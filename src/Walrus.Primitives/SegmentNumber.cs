using System.Globalization;

namespace Walrus;

/// <summary>The one-based index of a segment in its partition.</summary>
public readonly record struct SegmentNumber(int Value)
{
    /// <summary>Maximum segment number. A partition that rolls over every second reaches it in 34 years.</summary>
    internal const int ValueMax = 1 << 30;

    /// <summary>The first segment of every partition.</summary>
    public static SegmentNumber First => new(1);

    /// <summary>The segment that a rollover opens after this one.</summary>
    public SegmentNumber Next => new(Value + 1);

    /// <summary>Returns the value in decimal, as the wire protocol writes it.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
