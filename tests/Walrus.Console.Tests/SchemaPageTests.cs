using System.Net.Http.Json;

namespace Walrus.Console.Tests;

[Collection(SceneCollection.Name)]
public sealed class SchemaPageTests(Scene scene)
{
    [Fact]
    public async Task Console_RecordWithASchema_IsDecodedAndLinksToIt()
    {
        Skip.IfMissing(Browser.Missing);
        using HttpClient http = new() { BaseAddress = scene.Cluster.HttpAddressOf(1) };
        const string Schema = """{"type":"record","name":"Catch","doc":"<b>text</b>","fields":[{"name":"weight","type":"int"}]}""";
        using HttpResponseMessage registered =
            await http.PostAsJsonAsync(new Uri("/subjects/catches-value/versions", UriKind.Relative), new { schema = Schema });
        registered.EnsureSuccessStatusCode();
        await scene.Client.RegisterAsync("catches");
        await scene.Client.PutAsync("catches", new byte[] { 0, 0, 0, 0, 1, 84 });

        await using Visitor visitor = await scene.VisitAsync("/messages?topic=catches&from=start&offset=0");
        await visitor.SeesAsync("{\"weight\":42}");
        await visitor.ClickAsync("a", "AVRO 1");
        await visitor.SeesAsync("<b>text</b>");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
        await visitor.ClickAsync("a", "Schemas");
        await visitor.SeesAsync("catches-value");
        (await visitor.FindBarriersAsync()).ShouldBeEmpty();
    }
}
