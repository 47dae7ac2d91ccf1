namespace Walrus.Kafka.Groups;

/// <summary>
/// What follows from a decision about groups: records for the log, and answers. An answer leaves once every record that was decided before it is stored; when
/// one cannot be stored, the table is thrown away and read from the log again.
/// </summary>
public sealed class GroupEffects
{
    /// <summary>For the log, in this order.</summary>
    public List<GroupRecord> Records { get; } = [];

    /// <summary>Each with the request that it is for, as the caller gave it.</summary>
    public List<(object Asker, IKafkaAnswer Answer)> Answers { get; } = [];

    /// <summary>Adds an answer; nothing without an asker.</summary>
    public void Answer(object? asker, IKafkaAnswer answer)
    {
        if (asker is not null)
        {
            Answers.Add((asker, answer));
        }
    }
}
