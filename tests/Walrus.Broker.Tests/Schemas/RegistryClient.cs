using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Walrus.Broker.Tests.Schemas;

/// <summary>Calls the REST API. In requests and responses, apostrophes stand for quotation marks.</summary>
internal sealed class RegistryClient(Uri url, string? user = null) : IDisposable
{
    public const string Password = "a long password";

    private readonly HttpClient _http = new()
    {
        BaseAddress = url,
        DefaultRequestHeaders =
        {
            Authorization = user is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{Password}"))),
        },
    };

    /// <summary>Returns an Avro record. Each field is a name, and <c>?</c> gives it a default.</summary>
    public static string Record(params string[] fields) => $"{{'type':'record','name':'R','fields':[{string.Join(
        ',',
        fields.Select(static name => $"{{'name':'{name.TrimEnd('?')}','type':'int'{(name.EndsWith('?') ? ",'default':0" : "")}}}"))}]}}";

    /// <summary>Returns the response's body, or one of its fields, or else the error code and the message.</summary>
    public async Task<string> SendAsync(string request, string? body = null, string? field = null)
    {
        string[] words = request.Split(' ');
        using HttpRequestMessage message = new(new HttpMethod(words[0]), words[1]);
        message.Content = body is null
            ? null
            : new StringContent(body.Replace('\'', '"'), new MediaTypeHeaderValue("application/vnd.schemaregistry.v1+json"));
        using HttpResponseMessage response = await _http.SendAsync(message);
        JsonElement json = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        if (response.IsSuccessStatusCode)
        {
            return (field is null ? json.GetRawText() : json.GetProperty(field).ToString()).Replace('"', '\'');
        }

        json.GetProperty("error_code").ToString().ShouldStartWith($"{(int)response.StatusCode}");
        return $"{json.GetProperty("error_code")} {json.GetProperty("message")}";
    }

    /// <summary>Posts a schema. <paramref name="more"/> are other fields of the body.</summary>
    public Task<string> PostAsync(string path, string schema, string more = "", string? field = null)
    {
        JsonNode body = JsonNode.Parse($"{{{more.Replace('\'', '"')}}}")!;
        body["schema"] = schema.Replace('\'', '"');
        return SendAsync($"POST {path}", body.ToJsonString(), field);
    }

    /// <summary>Returns the schema's ID, or the error.</summary>
    public Task<string> RegisterAsync(string subject, string schema, string more = "") =>
        PostAsync($"subjects/{subject}/versions", schema, more, "id");

    /// <summary>Sends each line's request, with the body after it, and compares the start of the response.</summary>
    public async Task ExpectAsync(string script)
    {
        foreach (string[] line in script.Split('\n').Select(static line => line.Split(" -> ")))
        {
            string[] words = line[0].Split(' ', 3);
            (await SendAsync($"{words[0]} {words[1]}", words.ElementAtOrDefault(2))).ShouldStartWith(line[1], Case.Sensitive, line[0]);
        }
    }

    public void Dispose() => _http.Dispose();
}
