using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Walrus.Aspire;

/// <summary>A topic that the app host declares, and creates through the broker's HTTP API.</summary>
internal sealed record TopicAnnotation(string Name, int Partitions, IReadOnlyDictionary<string, string> Configs) : IResourceAnnotation
{
    /// <summary>Creates the topic, or updates the one that an earlier run created.</summary>
    public async Task ApplyAsync(HttpClient api, CancellationToken cancellationToken)
    {
        JsonNode? created = await SendAsync(HttpMethod.Post, "topics", new { Name, Partitions }).ConfigureAwait(false);

        // This request has a warning only if the topic exists with another partition count.
        if (created?["warnings"] is not null)
        {
            _ = await SendAsync(HttpMethod.Post, "admin/create-partitions", new { Topic = Name, Partitions }).ConfigureAwait(false);
        }

        if (Configs.Count > 0)
        {
            _ = await SendAsync(HttpMethod.Patch, $"topics/{Uri.EscapeDataString(Name)}", Configs).ConfigureAwait(false);
        }

        async Task<JsonNode?> SendAsync(HttpMethod method, string path, object body)
        {
            using HttpRequestMessage request = new(method, "/api/v1/" + path) { Content = JsonContent.Create(body) };
            using HttpResponseMessage response = await api.SendAsync(request, cancellationToken).ConfigureAwait(false);
            JsonNode? json = response.Content.Headers.ContentType?.MediaType == "application/json"
                ? await response.Content.ReadFromJsonAsync<JsonNode>(cancellationToken).ConfigureAwait(false)
                : null;
            return response.IsSuccessStatusCode ? json : throw new DistributedApplicationException(
                (string?)json?["error"] ?? $"the broker's HTTP API returned {response.StatusCode}. Leave --console on.");
        }
    }
}
