using System.Diagnostics.CodeAnalysis;

namespace Walrus.Consensus;

/// <summary>Checks that stay on in Release: continuing after a violation could break Raft's guarantees.</summary>
internal static class Invariant
{
    public static void Holds([DoesNotReturnIf(false)] bool condition, string what)
    {
        if (!condition)
        {
            throw new BrokenInvariantException($"Broken invariant: {what}.");
        }
    }
}
