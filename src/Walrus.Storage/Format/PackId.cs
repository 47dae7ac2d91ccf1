using System.Globalization;

namespace Walrus.Storage.Format;

/// <summary>A pack's number in its store, never reused; it names the file.</summary>
internal readonly record struct PackId(ulong Value)
{
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
