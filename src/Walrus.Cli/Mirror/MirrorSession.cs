using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Cli.Schemas;
using Walrus.Client;
using Walrus.Mirroring;
using Walrus.Mirroring.Clients;

namespace Walrus.Cli.Mirror;

/// <summary>The options that the <c>mirror</c> commands share.</summary>
internal sealed record MirrorOptions(
    Dictionary<string, string> Source, IReadOnlyList<string> Patterns, ForeignRegistry? Registry, bool CopiesAcls, bool SkipsLost,
    bool AcceptsLosses);

/// <summary>The connections of one <c>mirror</c> command. Creating it loads librdkafka.</summary>
internal sealed class MirrorSession : IAsyncDisposable
{
    private static readonly TimeSpan SourceTimeoutMax = TimeSpan.FromSeconds(10);

    private readonly KafkaSource _source;
    private readonly WalrusTarget _target;

    public MirrorSession(CommandSession command, MirrorOptions options)
    {
        var timeout = command.Settings.Timeout < SourceTimeoutMax ? command.Settings.Timeout : SourceTimeoutMax;
        Command = command;
        Log = new MirrorLog(command);
        _source = new KafkaSource(options.Source, options.Patterns, timeout, command.Time);
        _target = CreateTarget(command);
        Context = new MirrorContext(_source, _target, options.Patterns, command.Time, Log.Warn)
        {
            SkipsLost = options.SkipsLost,
            AcceptsLosses = options.AcceptsLosses,
            RetryTimeout = command.Settings.Timeout,
        };
        Schemas = options.Registry is null ? null : new SchemaCopier(options.Registry, _target.Admin, Log.Warn);
        Acls = options.CopiesAcls ? new AclCopier(_source, _target.Admin, Log.Warn) : null;
    }

    public CommandSession Command { get; }

    public MirrorLog Log { get; }

    public MirrorContext Context { get; }

    public SchemaCopier? Schemas { get; }

    public AclCopier? Acls { get; }

    /// <summary>Creates the client of the cluster at <c>--addr</c>.</summary>
    public static WalrusTarget CreateTarget(CommandSession command)
    {
        var address = command.Settings.Address;
        return new WalrusTarget(command.Client, command.NewClient(), command.Time, Explain);

        string Explain(WalrusException failure) => failure is ServerErrorException or LoginFailedException
            ? $"the target responded: {FailureText.Describe(failure, address)?.Message}"
            : $"cannot reach the target at {address}: {FailureText.Cause(failure)}";
    }

    /// <summary>
    /// Copies schemas and ACLs before the first record, unless all topics are promoted. An ACL that fences the old clients must not
    /// reach the target when a command is repeated.
    /// </summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (Schemas is null && Acls is null)
        {
            return;
        }

        await Context.RetryAsync(
            async token =>
            {
                var survey = await new TopicSurveyor(Context).CompareAsync(token);
                var isPromoted = survey.Topics.Count > 0 && survey.Topics.All(static topic => topic.IsPromoted);
                if (!isPromoted)
                {
                    await CopySchemasAndAclsAsync(token);
                }

                return isPromoted;
            },
            cancellationToken);
    }

    public async Task CopySchemasAndAclsAsync(CancellationToken cancellationToken)
    {
        if (Acls is not null)
        {
            await Acls.CopyAsync(cancellationToken);
        }

        if (Schemas is not null)
        {
            await Schemas.CopyAsync(cancellationToken);
        }
    }

    /// <summary>Names the schemas, ACLs and quotas that stay behind. Schemas must have been copied or counted before.</summary>
    public async Task<List<Difference>> FindLeftBehindAsync(MirrorProgress progress, CancellationToken cancellationToken)
    {
        string[] topics = [.. progress.Topics.Where(static topic => !topic.Topic.IsPromoted).Select(static topic => topic.Topic.Name)];
        var quotas = await _source.CountQuotasAsync();
        int? acls = 0;
        if (Acls is null)
        {
            acls = await _source.CountAclsAsync(cancellationToken);
        }

        List<Difference> differences =
        [
            .. Schemas?.FindLeftBehind(topics, _source.SchemaIds) ?? topics.Where(_source.SchemaIds.HasOnlyIds)
                .Select(static topic => Difference.Note($"the values of {topic} seem to have schema IDs: add --schemas to copy them")),
        ];
        if (quotas != 0)
        {
            differences.Add(Difference.Note($"{Describe(quotas, "quotas")} are not copied: use kafka-configs.sh"));
        }

        if (acls != 0)
        {
            differences.Add(Difference.Note($"{Describe(acls, "ACLs")} are not copied: add --acls"));
        }

        return differences;

        static string Describe(int? count, string what) => count is null ? $"any {what} of the source" : $"the source's {what} ({count})";
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }
}
