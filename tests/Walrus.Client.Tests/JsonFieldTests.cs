using System.Net;

namespace Walrus.Client.Tests;

/// <summary>Values that need reflection.</summary>
public sealed class JsonFieldTests
{
    private readonly JsonValues _values = new();

    [Fact]
    public async Task Field_WithAPropertysNameAndAnotherValue_Throws() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => _values.WriteAsync(new Twins { name = "x", Name = "y" })))
            .Message.ShouldContain("Twins.name");

    [Fact]
    public async Task Field_WithoutAJsonForm_ThrowsWithTheFix() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => _values.WriteAsync((IPAddress.Loopback, 1))))
            .Message.ShouldContain("[JsonIgnore]");

    [Fact]
    public async Task Set_WithoutASetter_IsReadBack() => (await _values.RoundTripAsync(new Tagged { Tags = { 1 } })).Tags.ShouldBe([1]);

    private sealed class Twins
    {
        public string? name;

        public string? Name { get; set; }
    }

    private sealed class Tagged
    {
        public HashSet<int> Tags { get; } = [];
    }
}
