using Shouldly;

namespace Walrus.Testing.Assertions;

/// <summary>
/// Byte comparisons that the compiler prefers to Shouldly's. Those box each byte, which took half the time of some test projects.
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
