using System.Text;
using Walrus.Cli.Inspect;
using Walrus.Storage;

namespace Walrus.Cli.Tests.Inspect;

/// <summary>Whose repaired store may pass for the old one.</summary>
public sealed class SingleNodeCheckTests
{
    [Theory]
    [InlineData("""{"node":1,"phase":"Member","starts":3,"peers":[]}""", true)]
    [InlineData("""{"node":1,"phase":"Member","starts":3,"peers":[{"node":2,"host":"b","port":6000}]}""", false)]
    [InlineData("""{"node":1,"phase":"Joining","starts":3,"peers":[]}""", false)]
    [InlineData("""{"phase":2,"peers":{}}""", false)]
    [InlineData("""{"phase":"Member"}""", false)]
    [InlineData("[]", false)]
    [InlineData("{", false)]
    public void Owns_ByWhatTheBrokerRemembers(string record, bool isAlone) =>
        SingleNodeCheck.Owns(new Dictionary<ValueName, ReadOnlyMemory<byte>> { [new ValueName("__node")] = Encoding.UTF8.GetBytes(record) })
            .ShouldBe(isAlone);

    [Fact]
    public void Owns_StoreOfAnotherProgram_IsNone() =>
        SingleNodeCheck.Owns(new Dictionary<ValueName, ReadOnlyMemory<byte>>()).ShouldBeFalse();
}
