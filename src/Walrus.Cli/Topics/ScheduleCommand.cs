using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Topics;

/// <summary><c>topics schedule TOPIC</c></summary>
internal static class ScheduleCommand
{
    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var name = new Option<string?>("--name") { Description = "Name of the schedule topic (default: TOPIC.later)", HelpName = "NAME" };
        name.Validators.Add(result => Arguments.CheckTopic(result.GetValueOrDefault<string>(), result.AddError));
        var delay = DeliveryTimeOptions.Delay("--delay", "Delay of each record that has no delivery time (default: 0s)");
        var max = DeliveryTimeOptions.Delay("--max-delay", "How far ahead a record may be due, up to 366d (default: 7d)");
        var command = new Command("schedule", "Set a topic up for scheduled delivery") { topic, name, delay, max };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            var target = result.GetRequiredValue(topic);
            var schedule = result.GetValue(name) ?? ScheduleNames.TopicFor(target);
            await session.Client.CreateScheduleAsync(target, schedule, result.GetValue(delay), result.GetValue(max), cancellationToken);
            session.Note($"the records of '{schedule}' are appended to '{target}' when they are due");
            session.Results.Done(schedule);
            return ExitCode.Done;
        });
        return command;
    }
}
