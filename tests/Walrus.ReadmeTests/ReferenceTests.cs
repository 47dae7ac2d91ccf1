using System.Text;
using Walrus.Testing.Programs;
using static Walrus.ReadmeTests.HelpReference;

namespace Walrus.ReadmeTests;

public sealed class ReferenceTests : IDisposable
{
    private readonly Sandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task ConfigurationPage_ComparedWithHelp_ListsEveryFlag() =>
        Check("docs/configuration.md", List(Rows(await HelpAsync("walrus", []), "Options:")));

    [Fact]
    public async Task CliPage_ComparedWithHelp_ListsEveryCommand()
    {
        string root = await HelpAsync("walrus-cli", []);
        StringBuilder page = new($"## Global options\n\n{List(Rows(root, "Options:"))}");
        await AddCommandsAsync([], root);
        Check("docs/cli-reference.md", page.ToString());

        async Task AddCommandsAsync(string[] parents, string parentHelp)
        {
            foreach ((string usage, string description) in Rows(parentHelp, "Commands:"))
            {
                string[] path = [.. parents, usage.Split(' ', ',')[0]];
                string help = await HelpAsync("walrus-cli", path);
                string options = List(Rows(help, "Arguments:").Where(row => row.Name != "<TOPIC>")
                    .Concat(Rows(help, "Options:").Except(Rows(root, "Options:"))));
                page.Append($"\n#{new string('#', path.Length)} `{string.Join(' ', [.. parents, usage])}`\n\n")
                    .Append(Wrap(description))
                    .Append(options.Length > 0 ? $"\n{options}" : "");
                await AddCommandsAsync(path, help);
            }
        }
    }

    private async Task<string> HelpAsync(string program, string[] command)
    {
        Finished run = await _sandbox.RunAsync(Path.Combine(_sandbox.Folder, "out", program), [.. command, "--help"]);
        run.ExitCode.ShouldBe(0, run.Errors);
        return run.Output;
    }
}
