using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Walrus.Storage;

/// <summary>Assertions that also run in Release builds, because continuing after a violation could write or serve wrong data.</summary>
internal static class Invariant
{
    /// <summary>Throws <see cref="UnreachableException"/> if <paramref name="condition"/> is false.</summary>
    public static void Holds([DoesNotReturnIf(false)] bool condition, string what)
    {
        if (!condition)
        {
            throw new UnreachableException($"Broken invariant: {what}.");
        }
    }
}
