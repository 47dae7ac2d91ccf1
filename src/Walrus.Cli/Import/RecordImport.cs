using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>How <c>import</c> converts its input. <paramref name="Format"/> is the value of <c>--format</c>, if there is one.</summary>
internal sealed record ImportConversion(
    string? Format, string? KeyField, Encoding? Encoding, long Skip, bool Repartitions, bool EndsAtReturn, char? Delimiter)
{
    /// <summary>True if the options need a conversion, whatever the input is.</summary>
    public bool IsRequested => Format is "csv" or "json" || KeyField is not null || Encoding is not null || EndsAtReturn;
}

/// <summary>Imports text that needs conversion: CSV, JSON, keyed lines, or another encoding or line ending.</summary>
internal sealed class RecordImport(CommandSession session, ImportRequest request, ImportConversion conversion)
{
    /// <summary>The most that JSON escaping can enlarge the input: a one-byte control character becomes six bytes.</summary>
    private const int JsonExpansionMax = 6;

    private long _recordsRead;

    public async Task<ImportSummary> RunAsync(ImportSource source, CancellationToken cancellationToken)
    {
        await using var text = new DecodedInput(source.Stream, conversion.Encoding);
        await session.Client.ConnectAsync(cancellationToken);
        var isNew = await CreateTopicAsync(cancellationToken);
        var state = await session.Client.StateAsync(request.Topic, cancellationToken);
        var started = session.Time.GetTimestamp();
        var display = new ImportDisplay(session.Context.Console, new ProgressMeter(null, 0, 0), request.Quiet);
        await using var sender =
            new RecordSender(session, request.Topic, request.RetryFor, request.FrameBytesMax) { AddsPartitions = isNew };
        try
        {
            await sender.SendAsync(token => Read(InputHead.OpenReader(text), token), state, Report, cancellationToken);
        }
        catch (Exception exception) when (sender.Explain(exception, Progress) is { } failure)
        {
            throw new CliException(failure.Code, failure.Message, exception);
        }
        finally
        {
            display.Close();
        }

        if (_recordsRead < conversion.Skip)
        {
            throw new CliException(
                ExitCode.Usage,
                $"--skip {conversion.Skip} is past the end of the input, which has {_recordsRead} records: check the number and the file");
        }

        return new ImportSummary(
            sender.Acknowledged, sender.Bytes, sender.Acknowledged, session.Time.GetElapsedTime(started), WasComplete: false);

        ValueTask Report(ProducedEntry produced, bool hasMore)
        {
            display.Update(session.Time.GetElapsedTime(started), sender.Acknowledged, sender.Bytes);
            return ValueTask.CompletedTask;
        }
    }

    private string Progress(long acknowledged) => conversion.Skip + acknowledged is > 0 and var stored
        ? $"records imported so far: {Quantity.Count(stored)}, continue with --skip {stored}"
        : "no record was acknowledged by the broker";

    /// <summary>Creates the topic if it is missing, and returns true in that case. An existing topic needs no create permission.</summary>
    private async Task<bool> CreateTopicAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await session.Client.StateAsync(request.Topic, cancellationToken);
            return false;
        }
        catch (UnknownTopicException)
        {
            await session.Client.RegisterAsync(request.Topic, cancellationToken: cancellationToken);
            return true;
        }
    }

    private IAsyncEnumerable<InputRecord> Read(PipeReader text, CancellationToken cancellationToken)
    {
        var lineBytesMax = request.FrameBytesMax * (conversion.Format == "json" ? JsonExpansionMax : 1);
        var lines = ReadLinesAsync(text, lineBytesMax, cancellationToken);
        var records = conversion switch
        {
            { Format: "csv" } => new CsvRecords(conversion.KeyField, conversion.Delimiter, lineBytesMax, new InputWarnings(session.Warn))
                .ReadAsync(text, cancellationToken),
            { Format: "json" } => lines.Where(static line => !line.IsBlank).Select(JsonRecords.ReadExported),
            { KeyField: { } path } => lines.Where(static line => !line.IsBlank).Select(line => JsonRecords.ReadKeyed(line, path)),
            _ => lines.Select(static line => new InputRecord(line, new BatchRecord(line.Bytes))),
        };
        return records.Where(_ => ++_recordsRead > conversion.Skip)
            .Select(record => conversion.Repartitions ? record with { Partition = null } : record);
    }

    /// <summary>Returns the lines of the text, or one for each value of a JSON document.</summary>
    private async IAsyncEnumerable<InputLine> ReadLinesAsync(
        PipeReader text, int lineBytesMax, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var isDocument = conversion.Format != "lines"
            && await InputHead.PeekAsync(text, lineBytesMax, JsonDocuments.IsDocument, cancellationToken);
        var lines = isDocument
            ? new JsonDocuments(lineBytesMax).ReadAsync(text, cancellationToken)
            : InputLines.ReadDecodedAsync(text.AsStream(), lineBytesMax, cancellationToken);
        await foreach (var line in lines)
        {
            yield return line;
        }
    }
}
