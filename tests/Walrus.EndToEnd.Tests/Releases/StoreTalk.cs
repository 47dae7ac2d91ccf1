using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Network;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>
/// Speaks the client protocol with the nodes of a cluster in turn, so that all of them have to know everything. Two requests are longer
/// than the protocol's: <c>FETCH* topic partition</c> gives every entry that is there, and <c>GET* topic</c> what the shared cursor has
/// left, in alphabetical order, because partitions take turns. A character that is repeated more than 50 times is written as <c>x*50</c>.
/// </summary>
internal sealed partial class StoreTalk : IDisposable
{
    private readonly List<RawConnection> _nodes = [];
    private int _next;

    private StoreTalk()
    {
    }

    public static async Task<StoreTalk> ConnectAsync(TestCluster cluster)
    {
        StoreTalk talk = new();
        foreach (int node in cluster.Running)
        {
            talk._nodes.Add(await RawConnection.ConnectAsync(cluster[node].Client));
        }

        return talk;
    }

    public async Task<string?> AskAsync(string request) => Short(request.Split(' ') switch
    {
        ["FETCH*", var topic, var partition] => await FetchAllAsync(topic, int.Parse(partition, CultureInfo.InvariantCulture)),
        ["GET*", var topic] => await GetAllAsync(topic),
        _ => await SendAsync(request),
    });

    /// <summary>
    /// Asks for something that must succeed. What certainly was not done, because a leader has just gone, is asked again.
    /// </summary>
    public async Task<string> DoAsync(string request)
    {
        string answer = "";
        await Wait.UntilAsync(
            async () => !(answer = await SendAsync(request)).StartsWith("ERR unavailable", StringComparison.Ordinal),
            $"'{Short(request)}' is done",
            () => answer);
        return answer.StartsWith("ERR", StringComparison.Ordinal)
            ? throw new InvalidOperationException($"{Short(request)}: {answer}")
            : answer;
    }

    public void Dispose() => _nodes.ForEach(node => node.Dispose());

    /// <summary>
    /// An answer that nobody can give yet, because a leader is being replaced, is asked for again: that is what the protocol says to do.
    /// </summary>
    private async Task<string> SendAsync(string request)
    {
        string answer = "";
        await Wait.UntilAsync(
            async () => !(answer = await _nodes[_next++ % _nodes.Count].AskAsync(request) ?? "the connection was closed")
                .StartsWith("ERR unavailable", StringComparison.Ordinal),
            $"'{Short(request)}' is answered",
            () => answer);
        return answer;
    }

    private async Task<string> FetchAllAsync(string topic, int partition)
    {
        using JsonDocument state = JsonDocument.Parse(await SendAsync($"STATE {topic}"));
        JsonElement chain = state.RootElement.GetProperty("partitions")[partition];
        long offset = chain.GetProperty("start_offset").GetInt64();
        int last = chain.GetProperty("current_segment").GetInt32();
        int first = chain.GetProperty("sealed_segments").EnumerateObject()
            .Select(segment => int.Parse(segment.Name, CultureInfo.InvariantCulture)).DefaultIfEmpty(last).Min();
        StringBuilder entries = new();
        for (int segment = first; segment <= last; segment++)
        {
            for (long index = 0;
                await SendAsync($"FETCH {topic} {segment} {index} {partition}") is var answer && answer != "EMPTY";
                offset++)
            {
                string[] words = answer.Split(' ', 3);
                entries.Append(entries.Length == 0 ? "" : "\n").Append(CultureInfo.InvariantCulture, $"{offset}: {words[2]}");
                index = long.Parse(words[1], CultureInfo.InvariantCulture);
            }
        }

        return entries.ToString();
    }

    private async Task<string> GetAllAsync(string topic)
    {
        List<string> entries = [];
        while (await SendAsync($"GET {topic}") is var answer && answer != "EMPTY")
        {
            entries.Add(answer);
        }

        return string.Join('\n', entries.Order(StringComparer.Ordinal));
    }

    private static string Short(string text) =>
        Run().Replace(text, run => string.Create(CultureInfo.InvariantCulture, $"{run.Value[0]}*{run.Length}"));

    [GeneratedRegex(@"(?<one>[^\s])\k<one>{50,}", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Run();
}
