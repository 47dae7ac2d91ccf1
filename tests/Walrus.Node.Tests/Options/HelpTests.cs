using Walrus.Node.Options;

namespace Walrus.Node.Tests.Options;

public sealed class HelpTests
{
    [Fact]
    public void Default_ShownInTheHelp_IsAcceptedByItsFlag()
    {
        string[][] flags = [.. Parse("--help").ShouldBeOfType<OptionsOutcome.Print>().Text.Split("\n  --")
            .Where(static row => row.Contains("[default:", StringComparison.Ordinal))
            .Select(static row => new[] { "--" + row.Split(' ', ',')[0], row.Split("[default:")[1].Split(']')[0].Trim() })];

        flags.ShouldNotBeEmpty();
        foreach (string[] flag in flags)
        {
            Parse([.. flag, "--certs-dir", "certs"]).ShouldBeOfType<OptionsOutcome.Run>(string.Join(' ', flag));
        }
    }

    private static OptionsOutcome Parse(params string[] args) =>
        CommandLine.Parse(args, new Dictionary<string, string>(StringComparer.Ordinal), "1");
}
