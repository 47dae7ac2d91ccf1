using System.Globalization;
using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Records;

namespace Walrus.Cli.Shell;

/// <summary>Dispatches the shell's consumer group commands.</summary>
internal static class ShellGroups
{
    public static Task RunAsync(CommandSession session, ShellCommand command, CancellationToken cancellationToken)
    {
        var topic = command.Topic;
        if (command.Verb == ShellVerb.Groups)
        {
            return GroupsCommand.ListAsync(session, topic, cancellationToken);
        }

        var words = command.Words!;
        var group = words[0];
        return command.Verb switch
        {
            ShellVerb.Take => GroupsCommand.TakeAsync(session, topic, group, NumberAt(words, 1) ?? 1, cancellationToken),
            ShellVerb.Receive => GroupsCommand.ReceiveAsync(
                session, topic, group, ConsumeCommand.VisibilityDefault, NumberAt(words, 1) ?? 1, cancellationToken),
            ShellVerb.Ack =>
                GroupsCommand.SettleAsync(session, session.Client.AckAsync(topic, group, [.. words.Skip(1)], cancellationToken)),
            ShellVerb.Release =>
                GroupsCommand.SettleAsync(session, session.Client.ReleaseAsync(topic, group, [.. words.Skip(1)], cancellationToken)),
            ShellVerb.Reject =>
                GroupsCommand.SettleAsync(session, session.Client.RejectAsync(topic, group, [.. words.Skip(1)], cancellationToken)),
            ShellVerb.Extend => GroupsCommand.SettleAsync(
                session,
                session.Client.ExtendAsync(
                    topic, group, [.. words.Skip(2)], DurationText.ParseTimeout(words[1]) ?? default, cancellationToken)),
            ShellVerb.Seek => GroupsCommand.SeekAsync(
                session, topic, group, GroupsCommand.PlaceOf(words[1])!.Value, NumberAt(words, 2), cancellationToken),
            ShellVerb.Group => GroupsCommand.DescribeAsync(session, topic, group, cancellationToken),
            _ => GroupsCommand.DeleteAsync(session, topic, group, cancellationToken),
        };
    }

    private static int? NumberAt(IReadOnlyList<string> words, int at) =>
        words.Count > at ? int.Parse(words[at], CultureInfo.InvariantCulture) : null;
}
