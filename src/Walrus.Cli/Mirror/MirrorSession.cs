using Walrus.Cli.Infrastructure;
using Walrus.Cli.Schemas;
using Walrus.Mirroring;

namespace Walrus.Cli.Mirror;

/// <summary>The options that the <c>mirror</c> commands share.</summary>
internal sealed record MirrorOptions(
    Dictionary<string, string> Source, IReadOnlyList<string> Patterns, ForeignRegistry? Registry, bool CopiesAcls, bool SkipsLost);

/// <summary>The connections of one <c>mirror</c> command. Creating it loads librdkafka.</summary>
internal sealed class MirrorSession : IAsyncDisposable
{
    private static readonly TimeSpan SourceTimeoutMax = TimeSpan.FromSeconds(10);

    private readonly KafkaSource _source;
    private readonly WalrusTarget _target;

    public MirrorSession(CommandSession command, MirrorOptions options)
    {
        var timeout = command.Settings.Timeout < SourceTimeoutMax ? command.Settings.Timeout : SourceTimeoutMax;
        (Command, Log) = (command, new MirrorLog(command));
        _source = new KafkaSource(options.Source, timeout, command.Time);
        _target = new WalrusTarget(command);
        Context = new MirrorContext(_source, _target, options.Patterns, command.Time, Log.Warn) { SkipsLost = options.SkipsLost };
        Schemas = options.Registry is null ? null : new SchemaCopier(options.Registry, _target.Admin);
        Acls = options.CopiesAcls ? new AclCopier(_source, _target.Admin, Log.Warn) : null;
    }

    public CommandSession Command { get; }

    public MirrorLog Log { get; }

    public MirrorContext Context { get; }

    public SchemaCopier? Schemas { get; }

    public AclCopier? Acls { get; }

    /// <summary>
    /// Copies schemas and ACLs before the first record, unless all topics are promoted. An ACL that fences the old clients must not
    /// reach the target when a command is repeated.
    /// </summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if ((Schemas is not null || Acls is not null) && await new TopicSurveyor(Context).CompareAsync(cancellationToken) is var survey
            && (survey.Topics.Count == 0 || !survey.Topics.All(static topic => topic.IsPromoted)))
        {
            await CopySchemasAndAclsAsync(cancellationToken);
        }
    }

    public async Task CopySchemasAndAclsAsync(CancellationToken cancellationToken)
    {
        await (Acls?.CopyAsync(cancellationToken) ?? Task.CompletedTask);
        await (Schemas?.CopyAsync(cancellationToken) ?? Task.CompletedTask);
    }

    public ValueTask DisposeAsync()
    {
        _source.Dispose();
        return _target.DisposeAsync();
    }
}
