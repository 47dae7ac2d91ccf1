using System.Net;
using System.Text.Json;

namespace Walrus.Client.Tests;

/// <summary>Values that need reflection.</summary>
public sealed class JsonFieldTests
{
    private readonly RecordSerializers _serializers = new(new(JsonSerializerDefaults.Web), new Dictionary<Type, CustomSerializer>());

    [Fact]
    public async Task Field_WithAPropertysNameAndAnotherValue_Throws() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => WriteAsync(new Twins { name = "x", Name = "y" })))
            .Message.ShouldContain("Twins.name");

    [Fact]
    public async Task Field_WithoutAJsonForm_ThrowsWithTheFix() =>
        (await Should.ThrowAsync<InvalidOperationException>(() => WriteAsync((IPAddress.Loopback, 1))))
            .Message.ShouldContain("[JsonIgnore]");

    [Fact]
    public async Task Set_WithoutASetter_IsReadBack()
    {
        ReadOnlyMemory<byte> json = await WriteAsync(new Tagged { Tags = { 1 } });

        (await _serializers.For<Tagged>().DeserializeAsync(json, default, CancellationToken.None)).Tags.ShouldBe([1]);
    }

    private async Task<ReadOnlyMemory<byte>> WriteAsync<T>(T value) =>
        await _serializers.For<T>().SerializeAsync(value, default, CancellationToken.None);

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
