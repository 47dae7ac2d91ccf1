using System.Globalization;

namespace Walrus.Storage.Format;

/// <summary>The ID of a pack (an immutable data file) within its store. It is never reused, and is part of the file name.</summary>
internal readonly record struct PackId(ulong Value)
{
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
