using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Schemas;
using Walrus.Mirroring.Configuration;

namespace Walrus.Cli.Mirror;

/// <summary>The <c>mirror</c> commands.</summary>
internal sealed class MirrorCommand
{
    private readonly Argument<string> _source = new("SOURCE") { Description = "The source's bootstrap servers, such as kafka:9092" };
    private readonly Argument<string[]> _topics =
        new("TOPIC") { Description = "Topic names, in which * matches any text", Arity = ArgumentArity.OneOrMore };

    private readonly Option<string?> _config = new("--source-config")
    {
        Description = "File of Java or librdkafka client properties for the source (default: no login)",
        HelpName = "FILE",
    };

    private readonly Option<string?> _schemas =
        new("--schemas") { Description = "The source's schema registry (default: none)", HelpName = "URL" };

    private readonly Option<string?> _login = ForeignRegistry.LoginOption();
    private readonly Option<bool> _acls = new("--acls") { Description = "Include all of the source's ACLs" };
    private readonly Option<bool> _skipLost = new("--skip-lost") { Description = "Continue past records that the source has deleted" };
    private readonly Option<bool> _acceptLosses =
        new("--accept-losses") { Description = "Allow a promotion after which a client would read something else" };

    public static Command Create(CommandRunner runner) => new MirrorCommand().Build(runner);

    private Command Build(CommandRunner runner)
    {
        var run = Subcommand("run", "Copy until the topics are promoted");
        runner.BindConnected(run, (session, result, cancellationToken) =>
            RunAsync(session, result, mirror => new MirrorRun(mirror).RunAsync(cancellationToken), cancellationToken));

        var status = Subcommand("status", "Show the lag and what will not be copied; exit with 4 if promote would stop");
        runner.BindConnected(status, (session, result, cancellationToken) =>
            RunAsync(session, result, mirror => new MirrorStatus(mirror).RunAsync(cancellationToken), cancellationToken));

        var wait = GlobalOptions.DurationOption("--wait", "How long to wait for an idle, fully copied source (default: 1m)");
        var force = new Option<bool>("--force") { Description = "Do not contact the source; uncopied records are lost" };
        var promote = Subcommand("promote", "Finish the copy and make the topics writable");
        promote.Add(wait);
        promote.Add(force);
        runner.BindConnected(promote, (session, result, cancellationToken) => result.GetValue(force)
            ? MirrorPromotion.ForceAsync(session, PatternsOf(result), cancellationToken)
            : RunAsync(
                session, result,
                mirror => MirrorPromotion.RunAsync(mirror, result.GetValue(wait) ?? TimeSpan.FromMinutes(1), cancellationToken),
                cancellationToken));
        return new Command("mirror", "Copy topics from Kafka or Walrus, at the same offsets") { run, status, promote };
    }

    private Command Subcommand(string name, string description) =>
        new(name, description) { _source, _topics, _config, _schemas, _login, _acls, _skipLost, _acceptLosses };

    private string[] PatternsOf(ParseResult result) =>
        result.GetRequiredValue(_topics) is var patterns
        && patterns.FirstOrDefault(static one => Arguments.LooksLikeOption(one) || !TopicName.TryParse(one.Replace('*', 'x'), out _))
            is { } invalid
            ? throw new CliException(ExitCode.Usage, $"'{invalid}' is not a topic pattern: separate names by spaces, and use only *")
            : patterns;

    private async Task<ExitCode> RunAsync(
        CommandSession session, ParseResult result, Func<MirrorSession, Task<ExitCode>> body, CancellationToken cancellationToken)
    {
        var source = await SourceProperties.ReadAsync(result.GetRequiredValue(_source), result.GetValue(_config), cancellationToken);
        using var registry = await OpenRegistryAsync(session, result, cancellationToken);
        await using var mirror = new MirrorSession(session, new MirrorOptions(
            source, PatternsOf(result), registry, result.GetValue(_acls), result.GetValue(_skipLost), result.GetValue(_acceptLosses)));
        return await body(mirror);
    }

    private async Task<ForeignRegistry?> OpenRegistryAsync(CommandSession session, ParseResult result, CancellationToken cancellationToken)
    {
        var login = result.GetValue(_login);
        if (result.GetValue(_schemas) is { } url)
        {
            return await ForeignRegistry.OpenAsync(session, url, login, cancellationToken);
        }

        return login is null
            ? null
            : throw new CliException(ExitCode.Usage, "--source-login-file needs --schemas: the brokers' login is in --source-config");
    }
}
