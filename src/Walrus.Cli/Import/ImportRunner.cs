using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Topics;
using Walrus.Client;

namespace Walrus.Cli.Import;

/// <summary>Runs an import, reading the next batch while one is in flight. Saves the acknowledged progress on failure.</summary>
internal sealed class ImportRunner(CommandSession session, ImportRequest request)
{
    /// <summary>Interval between import checkpoints.</summary>
    public static readonly TimeSpan StateInterval = TimeSpan.FromMilliseconds(200);

    private ImportState? _state;
    private SourceContent? _source;
    private ImportStateFile? _stateFile;
    private long _savedAt;
    private bool _isSaved;

    /// <summary>Runs the import. A failure's message reports how many lines were imported.</summary>
    public async Task<ImportSummary> RunAsync(ImportSource source, SourceForm form, CancellationToken cancellationToken)
    {
        var plan = Decide(source);
        if (plan is { Start: ImportStart.AlreadyComplete, State: { } done })
        {
            return new ImportSummary(done.Lines, done.Bytes, Sent: 0, TimeSpan.Zero, WasComplete: true);
        }

        var baseOffset = await PrepareTopicAsync(plan, cancellationToken);
        var started = session.Time.GetTimestamp();
        _savedAt = started;
        if (source.Content is { } content && baseOffset is { } offset)
        {
            _source = content;
            _state = plan.State ?? new ImportState(
                ImportState.CurrentVersion,
                content.UpTo(0),
                session.Settings.Address.ToString(),
                request.Topic,
                offset.Value,
                Lines: 0,
                LastLineStart: 0,
                Bytes: 0,
                Complete: false);
        }

        if (request.Resume && plan.Start == ImportStart.Fresh)
        {
            Save();
        }

        var meter = new ProgressMeter(source.Content?.Size, plan.LinesAcknowledged, plan.State?.Bytes ?? 0);
        var display = new ImportDisplay(session.Context.Console, meter, request.Quiet);
        if (plan.ReadFrom > 0)
        {
            source.Stream.Position = plan.ReadFrom;
        }

        var reader = new LineBatchReader(
            source.Stream,
            request.LineBytesMax,
            plan.LinesBefore,
            plan.ReadFrom,
            waitsForLines: source.Content is null,
            leavesOpenLine: request.Resume) { Form = form };
        await using var sender = new RecordSender(session, request.Topic, request.RetryFor, request.FrameBytesMax);
        var importer = new BatchImporter(session, sender, request.Topic, baseOffset, request.RetryFor, display.Note);
        var run = new ImportRun(session.Time, started, plan);
        try
        {
            await MoveAsync(reader, importer, run, display, cancellationToken);
        }
        catch (Exception exception)
        {
            display.Close();
            TrySaveAfterFailure(display, sender.MayStillBeStored || cancellationToken.IsCancellationRequested);
            throw Explain(exception, run, sender.MayStillBeStored, cancellationToken.IsCancellationRequested);
        }

        display.Close();
        Finish(reader.HasOpenLine, display);
        return new ImportSummary(
            run.Lines,
            run.Bytes,
            run.Lines - plan.LinesAcknowledged - Math.Max(0, importer.Found - plan.LinesOverlapping),
            run.Elapsed,
            WasComplete: false);
    }

    private ImportPlan Decide(ImportSource source)
    {
        if (source.Content is not { } content)
        {
            return ImportPlan.Decide(resume: false, state: null, source: null, string.Empty, request.Topic);
        }

        _stateFile = new ImportStateFile(request.StateFile ?? ImportStateFile.PathBeside(request.Path));
        var state = request.Resume ? _stateFile.Load() : null;
        var plan = ImportPlan.Decide(request.Resume, state, content, session.Settings.Address.ToString(), request.Topic);
        return plan.Start == ImportStart.Reject
            ? throw new CliException(
                ExitCode.Refused,
                $"cannot resume from {_stateFile.Path}: {plan.Reason}; remove the file to import from the start, "
                    + $"or choose another with --state-file")
            : plan;
    }

    /// <summary>Retries <see cref="FindPlaceAsync"/> while the cluster reports transient errors.</summary>
    private async Task<Offset?> PrepareTopicAsync(ImportPlan plan, CancellationToken cancellationToken)
    {
        var began = session.Time.GetTimestamp();
        var pauses = new RetryPause(request.RetryFor);
        while (true)
        {
            try
            {
                return await FindPlaceAsync(plan, cancellationToken);
            }
            catch (WalrusException failure)
                when (failure is ServerErrorException { IsTransient: true } or OutcomeUnknownException
                    && pauses.Next(session.Time.GetElapsedTime(began)) is { } pause)
            {
                await Task.Delay(pause, session.Time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Creates the topic if needed, and returns the topic offset at which the source's first line is stored. Returns null if the topic has
    /// several partitions.
    /// </summary>
    private async Task<Offset?> FindPlaceAsync(ImportPlan plan, CancellationToken cancellationToken)
    {
        await session.Client.ConnectAsync(cancellationToken);
        var state = await session.Client.FindOrRegisterAsync(request.Topic, cancellationToken);
        if (state.Partitions.Count > 1)
        {
            return request.Resume
                ? throw new CliException(
                    ExitCode.Usage,
                    $"--resume needs a topic with one partition, and '{request.Topic}' has {state.Partitions.Count}: "
                        + $"the order across partitions is unknown; import without --resume")
                : null;
        }

        if (plan.State is { } resumed)
        {
            return new Offset(resumed.BaseOffset);
        }

        var extent = await TopicExtent.FindAsync(session.Client, request.Topic, partition: 0, cancellationToken);
        return extent.End;
    }

    private async Task MoveAsync(
        LineBatchReader reader, BatchImporter importer, ImportRun run, ImportDisplay display, CancellationToken cancellationToken)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var batch = new LineBatch();
        var next = new LineBatch();
        var compare = run.Plan.Start == ImportStart.Continue;
        var acknowledged = (int)run.Plan.LinesOverlapping;
        var end = await reader.FillAsync(batch, cancellationToken);
        if (reader.Form.HasReturnWithin)
        {
            display.Inform(@"line 1 contains \r, which does not end a line: use --crlf to treat \r as a line ending");
        }

        while (true)
        {
            var filling = end == BatchEnd.Full ? reader.FillAsync(next, reading.Token) : Task.FromResult(end);
            try
            {
                await importer.ImportAsync(batch, acknowledged, compare, cancellationToken);
            }
            catch
            {
                await reading.CancelAsync(); // A pipe read may block for hours, so cancel it to report the failure now.
                throw;
            }
            finally
            {
                Advance(run, batch, importer.Present);
                await filling.ContinueWith(
                    _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            }

            display.Update(run.Elapsed, run.Lines, run.Bytes);
            SaveAtTimes();
            if (end != BatchEnd.Full)
            {
                ThrowIfUnusable(end, run);
                return;
            }

            compare = compare && importer.WasAllFound;
            acknowledged = 0;
            end = await filling;
            (batch, next) = (next, batch);
        }
    }

    private void Advance(ImportRun run, LineBatch batch, int present)
    {
        var lines = batch.FirstLine + present;
        if (present == 0 || lines <= run.Lines)
        {
            return;
        }

        run.Lines = lines;
        run.Bytes = batch.SourceEndOf(present - 1);
        if (_state is not null)
        {
            _state = _state with { Lines = run.Lines, LastLineStart = batch.SourceStartOf(present - 1), Bytes = run.Bytes };
            _isSaved = false;
        }
    }

    private void ThrowIfUnusable(BatchEnd end, ImportRun run)
    {
        var line = run.Lines + 1;
        switch (end)
        {
            case BatchEnd.LineTooLong:
                throw new CliException(
                    ExitCode.Refused,
                    $"line {line} is longer than {request.LineBytesMax} bytes, the most that a frame of {request.FrameBytesMax} bytes "
                        + $"allows: shorten it, or raise the broker's --max-frame-bytes and pass the same value here");
            case BatchEnd.LineNotUtf8:
                throw new CliException(
                    ExitCode.Refused,
                    $"line {line} is not UTF-8, which the protocol requires: specify the file's encoding, such as --encoding latin1, or "
                        + $"remove that line");
        }
    }

    private void SaveAtTimes()
    {
        if (request.Resume && session.Time.GetElapsedTime(_savedAt) >= StateInterval)
        {
            Save();
        }
    }

    private void Save()
    {
        _state = _state! with
        {
            Source = _source!.UpTo(_state.Bytes) with { Size = _state.Complete ? _state.Bytes : Math.Max(_source.Size, _state.Bytes) },
            Address = session.Settings.Address.ToString(),
        };
        _stateFile!.Save(_state);
        _savedAt = session.Time.GetTimestamp();
        _isSaved = true;
    }

    private void Finish(bool hasOpenLine, ImportDisplay display)
    {
        if (!request.Resume)
        {
            return;
        }

        // A last line without a newline leaves the import incomplete, because another process may still be writing that line.
        _state = _state! with { Complete = !hasOpenLine };
        Save();
        if (hasOpenLine)
        {
            display.Note(
                "the last line has no newline and was skipped: use --resume once it is complete, or import without --resume to include it");
        }
    }

    /// <summary>
    /// Saves the state file even without <c>--resume</c>, so that a failed import can be resumed. This includes an import with no
    /// acknowledged line if a line may have been stored, because resuming then needs the base offset.
    /// </summary>
    private void TrySaveAfterFailure(ImportDisplay display, bool mayHaveLanded)
    {
        if (_state is null || _isSaved || (_state.Lines == 0 && !mayHaveLanded))
        {
            return;
        }

        try
        {
            Save();
        }
        catch (CliException exception)
        {
            display.Note(exception.Message);
        }
    }

    private Exception Explain(Exception exception, ImportRun run, bool mayStillLand, bool wasInterrupted)
    {
        var imported = run.Lines > 0 ? $"imported so far: {Quantity.Lines(run.Lines)}"
            : wasInterrupted ? "no line is acknowledged yet"
            : "nothing is imported";
        var hint = mayStillLand
            ? "; the last lines sent are not visible in the topic yet, but may still be committed"
                + (_isSaved ? ": --resume is safe only once the replicas accept writes again" : string.Empty)
            : _isSaved ? $"; continue with --resume{(request.StateFile is null ? string.Empty : $" --state-file {request.StateFile}")}"
            : string.Empty;
        if (wasInterrupted && exception is OperationCanceledException)
        {
            var more = _state is null ? ", and the last lines sent may have been stored" : string.Empty;
            return new CliException(ExitCode.Interrupted, $"interrupted: {imported}{more}{hint}", exception);
        }

        return FailureText.Describe(exception, session.Settings.Address) is { } failure
            ? new CliException(failure.Code, $"{failure.Message}; {imported}{hint}", exception)
            : exception;
    }
}
