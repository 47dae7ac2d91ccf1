using Shouldly;

namespace Walrus.Testing.Assertions;

/// <summary>Comparisons for hot loops. Shouldly's own box each element, and each character of a string in a sequence.</summary>
[ShouldlyMethods]
public static class SequenceAssertions
{
    /// <summary>Fails, with Shouldly's message, unless both have equal elements in the same order.</summary>
    public static void ShouldEqualSequence<T>(this IEnumerable<T> actual, IEnumerable<T> expected, string? customMessage = null)
        where T : IEquatable<T>
    {
        if (!actual.SequenceEqual(expected))
        {
            actual.ShouldBe(expected, ignoreOrder: false, customMessage);
        }
    }
}
