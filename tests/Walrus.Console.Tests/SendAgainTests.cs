using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Walrus.Console.Tests;

[Collection(SceneCollection.Name)]
public sealed class SendAgainTests(Scene scene)
{
    private const int Records = 7;

    /// <summary>Null, and the base64 of bytes that a form control would lose or change.</summary>
    private static readonly string?[] Fields =
    [
        null,
        "",
        Convert.ToBase64String([0xFF, 0x00, 0x80]),
        Convert.ToBase64String([0xFE, 0x00, 0x80]),
        Convert.ToBase64String("two\r\nlines\rand: more\n"u8),
        Convert.ToBase64String("\uFEFF padded\0 "u8),
        Convert.ToBase64String("null"u8),
    ];

    [Fact]
    public async Task SendAgain_WithoutEdits_CopiesEveryByteAndThePartition()
    {
        Skip.IfMissing(Browser.Missing);
        await scene.Client.RegisterAsync("resent", partitions: 3);
        using HttpClient http = new() { BaseAddress = scene.Cluster.HttpAddressOf(1) };
        Uri entries = new("/api/v1/topics/resent/entries?partition=2", UriKind.Relative);
        Random random = new(47);
        for (int index = 0; index < Records; index++)
        {
            string? value = Fields[(index + 1) % Fields.Length];
            using HttpResponseMessage response = await http.PostAsJsonAsync(entries, new
            {
                partition = 2,
                key_base64 = Fields[index],
                value_base64 = value,
                tombstone = value is null,
                headers = random.GetItems(Fields, index).Select(field => new { name = "a: b", value_base64 = field }),
            });
            response.EnsureSuccessStatusCode();
        }

        await using Visitor visitor = await scene.VisitAsync("/");
        for (int offset = 0; offset < Records; offset++)
        {
            await visitor.GoAsync($"/messages?topic=resent&partition=2&from=0&offset={offset}");
            await visitor.ClickAsync("button", "Send again");
            await visitor.ClickAsync("button[type=submit]", "Send");
            await visitor.IsNotifiedAsync($"Sent: partition 2, offset {Records + offset}");
        }

        string[] contents =
        [
            .. (await http.GetFromJsonAsync<JsonNode>(entries))!["entries"]!.AsArray()
                .Select(entry => $"{entry!["key"]} {entry["value"]} {entry["tombstone"]} {entry["headers"]}"),
        ];
        contents[..Records].ShouldBeUnique();
        contents[Records..].ShouldBe(contents[..Records]);
    }
}
