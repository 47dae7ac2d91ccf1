using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Import;

/// <summary><c>import FILE|- --topic T</c></summary>
internal static class ImportCommand
{
    public static Command Create(CommandRunner runner)
    {
        var file = new Argument<string>("FILE") { Description = "File to import, or - for standard input" };
        var topic = new Option<string>("--topic", "-t")
        {
            Description = "Target topic. Created if it does not exist",
            HelpName = "TOPIC",
            Required = true,
        };
        topic.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0)
            {
                Arguments.CheckTopic(result.Tokens[0].Value, result.AddError);
            }
        });
        var resume = new Option<bool>("--resume") { Description = "Record progress in a state file, and resume from it if it exists" };
        var stateFile = new Option<string?>("--state-file")
        {
            Description = "Path of the state file. Implies --resume (default: FILE.walrus-import)",
            HelpName = "PATH",
        };
        var retryFor = RecordOptions.RetryFor();
        var frameBytes = RecordOptions.FrameBytes();
        var conversion = new ConversionOptions();
        var quiet = new Option<bool>("--quiet", "-q") { Description = "Suppress progress and the summary" };
        var command = new Command(
            "import",
            "Append each line, row or JSON value of a file as a record") { file, topic, resume, stateFile, retryFor, frameBytes, quiet };
        conversion.AddTo(command);
        runner.Bind(command, (session, result, cancellationToken) => RunAsync(
            session,
            new ImportRequest(
                result.GetRequiredValue(file),
                result.GetRequiredValue(topic),
                result.GetValue(resume) || result.GetValue(stateFile) is not null,
                result.GetValue(stateFile),
                result.GetValue(retryFor) ?? RecordOptions.RetryForDefault,
                (int)(result.GetValue(frameBytes) ?? FrameLimits.BytesDefault),
                result.GetValue(quiet)),
            conversion.Read(result),
            cancellationToken));
        return command;
    }

    private static async Task<ExitCode> RunAsync(
        CommandSession session, ImportRequest request, ImportConversion conversion, CancellationToken cancellationToken)
    {
        var summary = await ImportAsync(session, request, conversion, cancellationToken);
        if (session.Settings.Format == OutputFormat.Json)
        {
            new JsonResults(session.Output).WriteObject(json =>
            {
                json.WriteBoolean("ok"u8, value: true);
                json.WriteString("topic"u8, request.Topic);
                json.WriteNumber("lines"u8, summary.Lines);
                json.WriteNumber("bytes"u8, summary.Bytes);
                json.WriteNumber("sent"u8, summary.Sent);
                json.WriteNumber("seconds"u8, Math.Round(summary.Elapsed.TotalSeconds, 3));
            });
        }
        else if (!request.Quiet)
        {
            session.Note(Describe(summary, request));
        }

        return ExitCode.Done;
    }

    private static async Task<ImportSummary> ImportAsync(
        CommandSession session, ImportRequest request, ImportConversion conversion, CancellationToken cancellationToken)
    {
        await using var source = await ImportSource.OpenAsync(request.Path, session.Context.Console, cancellationToken);
        if (source.Content is null)
        {
            if (request.Resume)
            {
                throw new CliException(
                    ExitCode.Usage, $"--resume needs a file: {source.Name} cannot be read again from where an import stopped");
            }

            await session.Client.ConnectAsync(cancellationToken); // A pipe's first line can take hours.
        }

        SourceForm form = default;
        if (!conversion.IsRequested && conversion.Format != "raw")
        {
            form = await source.FindFormAsync(findsJson: conversion.Format is null, request.FrameBytesMax, cancellationToken);
        }

        var converts = conversion.IsRequested || form.NeedsConversion;
        if (converts && request.Resume)
        {
            throw new CliException(
                ExitCode.Usage,
                "--resume cannot be used with input that is converted, such as CSV, a JSON array or another --encoding: continue with "
                    + "--skip, or pass only --format raw to store each line as it is");
        }

        if (converts)
        {
            return await new RecordImport(session, request, conversion).RunAsync(source, cancellationToken);
        }

        if (conversion.Skip > 0)
        {
            throw new CliException(
                ExitCode.Usage,
                "--skip needs a conversion option, such as --crlf or --encoding: continue an unconverted import with --resume");
        }

        return await new ImportRunner(session, request).RunAsync(source, form, cancellationToken);
    }

    private static string Describe(ImportSummary summary, ImportRequest request)
    {
        if (summary.WasComplete)
        {
            return $"{request.Path} was imported into '{request.Topic}' already: "
                + $"{Quantity.Lines(summary.Lines)} (remove its state file to import it once more)";
        }

        var seconds = summary.Elapsed.TotalSeconds;
        var rate = seconds > 0 && summary.Sent > 0 ? $", {Quantity.Count((long)(summary.Sent / seconds))} lines/s" : string.Empty;
        var there = summary.Sent == summary.Lines
            ? string.Empty
            : $" ({Quantity.Count(summary.Lines - summary.Sent)} were already in the topic)";
        return $"imported {Quantity.Lines(summary.Lines)} ({Quantity.Bytes(summary.Bytes)}) into '{request.Topic}'{there} in "
            + $"{Quantity.Duration(summary.Elapsed)}{rate}";
    }
}
