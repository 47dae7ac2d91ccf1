namespace Walrus.Client;

/// <summary>A record has a delivery time, but its topic has no schedule topic. The record was not sent.</summary>
/// <param name="topic">The record's topic.</param>
public sealed class ScheduleNotFoundException(string topic) : WalrusException(
    $"Topic {topic} is not set up for scheduled delivery: call CreateScheduleAsync, or run `walrus-cli topics schedule {topic}`.")
{
    /// <inheritdoc/>
    public override bool IsTransient => false;
}
