using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Terminal;
using Walrus.Client;

namespace Walrus.Cli.Shell;

/// <summary>
/// Runs the shell. Interactively, errors are printed, Ctrl-C cancels the current command, and the exit code is 0. A script exits with the
/// code of its first failed command, and stops early only on a connection failure.
/// </summary>
internal sealed class ShellSession(CommandSession session, Func<string, CommandSession, Func<CancellationToken, Task<int>>?> oneShot)
{
    private const string Prompt = "walrus> ";

    private CancellationTokenSource? _current;
    private ExitCode _firstFailure = ExitCode.Done;
    private bool _isCutOff;

    public async Task<ExitCode> RunAsync(CancellationToken cancellationToken)
    {
        var console = session.Context.Console;
        if (!console.Facts.InputIsTerminal)
        {
            await RunLinesAsync(new StreamLineSource(console.Input), history: null, names: null, cancellationToken);
            return _firstFailure;
        }

        session.Context.Interrupts.SendTo(() => Volatile.Read(ref _current)?.Cancel());
        try
        {
            await RunInteractiveAsync(cancellationToken);
        }
        finally
        {
            session.Context.Interrupts.SendTo(null);
        }

        return ExitCode.Done;
    }

    private async Task RunInteractiveAsync(CancellationToken cancellationToken)
    {
        var history = ShellHistory.Load(session.Context.HistoryPath);
        await using var names = new TopicNames(token => session.Client.TopicsAsync(token), session.Time);
        var editor = session.Context.Editor(new LineEditorOptions(
            Prompt,
            session.Settings.Colours,
            history.Lines,
            (before, word) => ShellCompletions.For(before, word, names.Known)));
        await GreetAsync(cancellationToken);
        await RunLinesAsync(editor, history, names, cancellationToken);
    }

    private async Task GreetAsync(CancellationToken cancellationToken)
    {
        session.Output.WriteLine(session.OutputText.Markup(
            $"[bold]Walrus[/] at [cyan]{session.Settings.Address.ToString().EscapeMarkup()}[/]. HELP explains the commands, Tab completes, "
                + $"Ctrl-D leaves."));
        await session.Output.FlushAsync(cancellationToken);
        await GuardAsync(_ => Task.CompletedTask, needsBroker: true, cancellationToken);
    }

    private async Task RunLinesAsync(ILineSource source, ShellHistory? history, TopicNames? names, CancellationToken cancellationToken)
    {
        while (true)
        {
            names?.Refresh();
            var (read, line) = await ReadAsync(source, cancellationToken);
            if (read == LineRead.Ended)
            {
                return;
            }

            if (read == LineRead.Abandoned)
            {
                continue;
            }

            history?.Add(line);
            var parsed = ShellLineParser.Parse(line);
            if (parsed.IsNothing)
            {
                continue;
            }

            if (ShellAmbiguity.Find(line, parsed.Command) is { } ambiguity)
            {
                Fail(ExitCode.Usage, ambiguity);
                continue;
            }

            if (parsed.Command is not { } command)
            {
                await RunOneShotAsync(line, parsed.Error!, cancellationToken);
                continue;
            }

            if (command.Verb == ShellVerb.Exit)
            {
                return;
            }

            var code = await GuardAsync(
                token => ShellExecution.RunAsync(session, command, token), needsBroker: command.Verb != ShellVerb.Help, cancellationToken);
            if (_isCutOff && history is null)
            {
                return;
            }

            if (command.Verb is ShellVerb.Register or ShellVerb.Delete && code == ExitCode.Done)
            {
                names?.Refresh(haveChanged: true);
            }
        }
    }

    /// <summary>Runs input that is not a built-in shell command as if it were the arguments of <c>walrus-cli</c>.</summary>
    private async Task RunOneShotAsync(string line, string mistake, CancellationToken cancellationToken)
    {
        if (oneShot(line, session) is not { } run)
        {
            Fail(ExitCode.Usage, mistake);
            return;
        }

        using var command = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Volatile.Write(ref _current, command);
        var code = (ExitCode)await run(command.Token);
        Volatile.Write(ref _current, null);
        _firstFailure = _firstFailure == ExitCode.Done ? code : _firstFailure;
    }

    private async ValueTask<(LineRead Read, string Line)> ReadAsync(ILineSource source, CancellationToken cancellationToken)
    {
        using var line = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Volatile.Write(ref _current, line);
        try
        {
            return await source.ReadLineAsync(line.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (LineRead.Abandoned, string.Empty);
        }
        finally
        {
            Volatile.Write(ref _current, null);
        }
    }

    private async Task<ExitCode> GuardAsync(Func<CancellationToken, Task> work, bool needsBroker, CancellationToken cancellationToken)
    {
        using var command = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Volatile.Write(ref _current, command);
        try
        {
            if (needsBroker)
            {
                // Connect explicitly, so that an unreachable broker fails immediately. A request would keep retrying until its timeout.
                await session.Client.ConnectAsync(command.Token);
            }

            await work(command.Token);
            await session.Output.FlushAsync(cancellationToken);
            return ExitCode.Done;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Responses are ordered, so reconnect to keep the cancelled request from blocking the next command.
            await session.ReconnectAsync();
            return Fail(ExitCode.Interrupted, "interrupted: the request may still have taken effect");
        }
        catch (Exception exception)
            when (exception is not BrokenOutputException && FailureText.Describe(exception, session.Settings.Address) is { } failure)
        {
            _isCutOff = exception is ConnectionFailedException or RequestTimeoutException or ProtocolViolationException
                or OutcomeUnknownException { InnerException: ProtocolViolationException };
            return Fail(failure.Code, failure.Message);
        }
        finally
        {
            Volatile.Write(ref _current, null);
        }
    }

    private ExitCode Fail(ExitCode code, string message)
    {
        CommandRunner.Report(session, message);
        if (_firstFailure == ExitCode.Done)
        {
            _firstFailure = code;
        }

        return code;
    }
}
