using Shouldly;

namespace Walrus.Testing.Assertions;

/// <summary>
/// Comparisons of bytes, which the compiler prefers to Shouldly's own: those look at each byte through two objects, which was half of the
/// time of whole test projects.
/// </summary>
[ShouldlyMethods]
public static class ByteAssertions
{
    /// <summary>Fails, as Shouldly does, unless both are null or hold the same bytes.</summary>
    public static void ShouldBe(this byte[]? actual, byte[]? expected, string? customMessage = null)
    {
        if (actual is null || expected is null || !actual.AsSpan().SequenceEqual(expected))
        {
            ShouldBeTestExtensions.ShouldBe<byte[]?>(actual, expected, customMessage);
        }
    }
}
