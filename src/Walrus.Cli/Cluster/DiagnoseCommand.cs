using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Cluster;

/// <summary><c>cluster diagnose</c></summary>
internal sealed class DiagnoseCommand(CommandSession session, ZipArchive zip, CancellationToken cancellationToken)
{
    private readonly List<string> _missing = [];

    public static Command Create(CommandRunner runner)
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "Zip file to create. Omit for walrus-diagnostics-TIME.zip",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("diagnose", "Write a zip for a bug report, without records or secrets") { file };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var path = result.GetValue(file) is { Length: > 0 } given ? given
                : string.Create(CultureInfo.InvariantCulture, $"walrus-diagnostics-{session.Time.GetUtcNow():yyyyMMdd-HHmmss}.zip");
            var status = await session.Client.ClusterJsonAsync(cancellationToken);
            await using (var zip = new ZipArchive(OwnerOnly.OpenWrite(path, FileMode.CreateNew), ZipArchiveMode.Create))
            {
                await new DiagnoseCommand(session, zip, cancellationToken).WriteAsync(status);
            }

            if (session.Settings.Format == OutputFormat.Json)
            {
                new JsonResults(session.Output).WriteObject(json => json.WriteString("file"u8, path));
            }
            else
            {
                session.Output.WriteLine(path);
            }

            return ExitCode.Done;
        });
        return command;
    }

    private async Task WriteAsync(string status)
    {
        var cluster = JsonSerializer.Deserialize(status, ProtocolJson.Default.ClusterDocument)!;
        Add("status.json", status);
        foreach (var node in cluster.Nodes.Where(static node => node.Status != "removed"))
        {
            await TryAsync($"node-{node.Id}", name => AddNodeAsync(name, node.Id));
        }

        await TryAsync("defaults.json", async name => Add(name, await session.Client.DefaultsJsonAsync(cancellationToken)));
        await TryAsync("groups.json", async name => Add(name, await RequestAsync(new GroupListRequest())));
        await TryAsync("transactions.json", async name => Add(name, await RequestAsync(new TransactionListRequest())));
        var version = typeof(DiagnoseCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        Add("summary.txt",
        [
            $"walrus-cli {version?.InformationalVersion}",
            $"collected at {session.Time.GetUtcNow():u} through node {cluster.AnsweredBy}",
            .. ClusterFaults.Of(cluster), .. cluster.Warnings ?? [], .. _missing,
        ]);
    }

    private async Task AddNodeAsync(string folder, long node)
    {
        var json = await RequestAsync(new NodeReportRequest(node, Full: true));
        var report = JsonSerializer.Deserialize(json, NodeReportJson.Default.NodeReportDocument)!;
        Add($"{folder}/version.txt", report.Version, report.Platform);
        Add($"{folder}/settings.txt", report.Settings.Select(static flag => $"{flag.Name} {flag.Value}{(flag.IsSet ? "" : " (default)")}"));
        Add($"{folder}/events.txt", report.Events ?? []);
        Add($"{folder}/metrics.txt", report.Metrics ?? "# the node could not collect its metrics");
    }

    /// <summary>The zip is needed most when parts of the cluster fail, so it notes a failed request and continues.</summary>
    private async Task TryAsync(string name, Func<string, Task> add)
    {
        try
        {
            await add(name);
        }
        catch (WalrusException failure)
        {
            _missing.Add($"{name} is missing: {FailureText.Cause(failure)}");
            session.Warn(_missing[^1]);
        }
    }

    private async Task<string> RequestAsync(AdminRequest request) =>
        Encoding.UTF8.GetString(await session.Client.AdminAsync(request, cancellationToken));

    private void Add(string name, params IEnumerable<string> lines)
    {
        using var text = new StreamWriter(zip.CreateEntry(name).Open());
        text.Write(string.Concat(lines.Select(static line => line + '\n')));
    }
}
