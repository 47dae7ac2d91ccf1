using System.Text;
using System.Text.RegularExpressions;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Alerts;

/// <summary>Causes an incident, follows the description of each alert as an operator would, and repairs the fault.</summary>
internal sealed class OnCall(MonitoredCluster cluster, Prometheus prometheus, ITestOutputHelper output)
{
    private const int UnhealthyExitCode = 4;

    public async Task HandleAsync(Incident incident)
    {
        DateTimeOffset start = TimeProvider.System.GetUtcNow();
        await incident.Cause(cluster);
        await Task.WhenAll(incident.Alerts.Select(InvestigateAsync));
        await incident.Repair(cluster);
        foreach (ExpectedAlert expected in incident.Alerts)
        {
            string selector = WithInstances(expected.Selector);
            await prometheus.WaitForEndAsync(selector);
            string[] fired = await prometheus.FindFiredAsync(selector, start);
            fired.ShouldHaveSingleItem($"{expected.Name} must fire once");
            Note($"{expected.Name} has ended");
        }
    }

    /// <summary>Polls, because a figure can change between an evaluation and a command.</summary>
    private async Task InvestigateAsync(ExpectedAlert expected)
    {
        string seen = "";
        await Prometheus.PollAsync(IsConfirmedAsync, $"{expected} is confirmed", () => seen);
        Note($"{expected.Name} is confirmed");

        async Task<bool> IsConfirmedAsync()
        {
            FiringAlert[] firing = await prometheus.FindFiringAsync();
            seen = string.Join('\n', firing.Select(static alert => $"{alert.Name}: {alert.Summary}"));
            FiringAlert[] named = [.. firing.Where(alert => alert.Name == expected.Name)];
            if (named.Length == 0)
            {
                return false;
            }

            string figure = expected.Figure is null ? "#" : $"{await expected.Figure(cluster)}";
            if (Array.Find(named, alert => IsMatch(alert.Summary, $"^{expected.Summary}$", figure)) is not { } found)
            {
                seen += $"\nThe expected figure is {figure}.";
                return false;
            }

            string findings = await FollowAsync(found);
            seen = $"{found.Name}: {found.Summary}\n{findings}";
            return IsMatch(findings, expected.Finding, figure);
        }
    }

    /// <summary>Returns the description, and the content of each command, endpoint and log that it names.</summary>
    private async Task<string> FollowAsync(FiringAlert alert)
    {
        StringBuilder findings = new StringBuilder().AppendLine(alert.Description);
        foreach (Match command in AlertRules.Pattern("`walrus-cli (?<arguments>[^`]+)`").Matches(alert.Description))
        {
            Finished end = await cluster.Site.TryCliAsync(command.Groups["arguments"].Value.Split(' '));
            end.ExitCode.ShouldBeOneOf([0, UnhealthyExitCode], $"{command.Value}\n{end.Errors}");
            findings.AppendLine(end.Output).AppendLine(end.Errors);
        }

        if (alert.Description.Contains("GET /readyz", StringComparison.Ordinal))
        {
            findings.AppendLine(await cluster.GetAsync(alert.Instance!, "/readyz"));
        }

        int node = Array.IndexOf(cluster.Instances, alert.Instance) + 1;
        if (alert.Description.Contains(" log", StringComparison.Ordinal) && cluster.Nodes.Running.Contains(node))
        {
            findings.AppendLine(cluster.Nodes[node].Log);
        }

        return findings.ToString();
    }

    private bool IsMatch(string text, string pattern, string figure) =>
        AlertRules.Pattern(WithInstances(pattern).Replace("#", figure, StringComparison.Ordinal)).IsMatch(text);

    private string WithInstances(string text)
    {
        foreach ((int index, string instance) in cluster.Instances.Index())
        {
            text = text.Replace($"@{index + 1}", instance, StringComparison.Ordinal);
        }

        return text;
    }

    private void Note(string text) => output.WriteLine($"{TimeProvider.System.GetUtcNow():HH:mm:ss} {text}");
}
