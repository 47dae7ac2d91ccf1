using System.Text.Json;
using Walrus.Broker.Frontends.Http.Api;

namespace Walrus.Broker.Tests;

internal static class HttpEntries
{
    /// <summary>Reads partition 0 page by page. The broker ends a page early after <see cref="EntryReader.SearchTimeMax"/>.</summary>
    public static async Task<List<JsonElement>> ReadEntriesAsync(this HttpClient http, string topic, string filter = "")
    {
        List<JsonElement> entries = [];
        long from = 0;
        await Wait.UntilAsync(async () =>
        {
            JsonElement page = JsonElement.Parse(await http.GetStringAsync($"api/v1/topics/{topic}/entries?from={from}&{filter}"));
            entries.AddRange(page.GetProperty("entries").EnumerateArray());
            from = page.GetProperty("next").GetInt64();
            return page.GetProperty("at_end").GetBoolean();
        });
        return entries;
    }
}
