using Walrus.Cli.Cluster;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Records;
using Walrus.Cli.Topics;
using Walrus.Client;

namespace Walrus.Cli.Shell;

/// <summary>Dispatches shell commands to their implementations.</summary>
internal static class ShellExecution
{
    public static Task RunAsync(CommandSession session, ShellCommand command, CancellationToken cancellationToken) => command.Verb switch
    {
        ShellVerb.Register => RegisterCommand.RunAsync(session, command.Topic, command.Partitions ?? 1, cancellationToken),
        ShellVerb.Put => PutCommand.RunAsync(session, command.Topic, new EntryData(command.Payload), retryFor: null, cancellationToken),
        ShellVerb.Get => GetCommand.RunAsync(session, command.Topic, count: 1, follow: false, cancellationToken),
        ShellVerb.Fetch => FetchCommand.RunAsync(
            session, command.Topic, new LogEntry(command.Segment, command.Index, command.Partition, default), count: 1, cancellationToken),
        ShellVerb.State => StateCommand.RunAsync(session, command.Topic, cancellationToken),
        ShellVerb.Metrics => MetricsCommand.RunAsync(session, cancellationToken),
        ShellVerb.Topics => TopicsCommand.RunAsync(session, cancellationToken),
        ShellVerb.Describe => TopicsCommand.DescribeAsync(session, command.Topic, cancellationToken),
        ShellVerb.Configure => TopicsCommand.ConfigureAsync(session, command.Topic, command.Settings!, cancellationToken),
        ShellVerb.Trim => TopicsCommand.TrimAsync(
            session, command.Topic, command.Segment, command.Partition, isForced: false, cancellationToken),
        ShellVerb.Delete => TopicsCommand.DeleteAsync(session, command.Topic, isForced: false, cancellationToken),
        ShellVerb.Cluster => ClusterCommand.StatusAsync(session, cancellationToken),
        ShellVerb.Defaults => ClusterCommand.DefaultsAsync(session, command.Settings, cancellationToken),
        ShellVerb.Drain => NodeCommand.DrainAsync(session, command.Node, isDraining: true, cancellationToken),
        ShellVerb.Undrain => NodeCommand.DrainAsync(session, command.Node, isDraining: false, cancellationToken),
        ShellVerb.Remove => NodeCommand.RemoveAsync(session, command.Node, command.IsForced, cancellationToken),
        >= ShellVerb.Take and <= ShellVerb.Forget => ShellGroups.RunAsync(session, command, cancellationToken),
        _ => Help(session, command.Topic),
    };

    private static Task Help(CommandSession session, string word)
    {
        session.Output.Write(ShellHelp.Text(word, session.OutputText));
        return Task.CompletedTask;
    }
}
