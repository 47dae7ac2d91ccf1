using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>
/// Checks that the records of one batch carry a schema ID of their topic's subject. Like Confluent's check, it does not parse payloads,
/// and accepts null keys and values.
/// </summary>
internal sealed class SchemaIdCheck(TopicMetadata topic, SchemaTable table)
{
    public const string KeyStrategy = "confluent.key.subject.name.strategy";
    public const string ValueStrategy = "confluent.value.subject.name.strategy";

    private const string StrategyPackage = "io.confluent.kafka.serializers.subject.";
    private const string RecordName = StrategyPackage + "RecordNameStrategy";
    private const string TopicRecordName = StrategyPackage + "TopicRecordNameStrategy";

    /// <summary>Limits the size of the response, which repeats the problem for each record.</summary>
    private const int RejectedMax = 100;

    private readonly Part? _key = Part.Of(topic, "key", ExtraTopicSettings.KeyValidation, KeyStrategy);
    private readonly Part? _value = Part.Of(topic, "value", ExtraTopicSettings.ValueValidation, ValueStrategy);
    private int _index;

    /// <summary>The subject name strategies. The first is the default.</summary>
    public static string[] Strategies { get; } = [StrategyPackage + "TopicNameStrategy", RecordName, TopicRecordName];

    /// <summary>Why the first rejected record was rejected. Null if all records have passed.</summary>
    public string? Problem { get; private set; }

    /// <summary>The indexes of the first rejected records.</summary>
    public List<int> Rejected { get; } = [];

    /// <summary>The revision of the registry, if a later one could accept the first rejected record.</summary>
    public long? Revision { get; private set; }

    /// <summary>A record must reach its dead-letter topic, and return from it, whatever it contains.</summary>
    public static bool IsDeadLetter(IEnumerable<EntryHeader> headers) =>
        headers.Any(static header => header.Name is "walrus-dead-topic" or "walrus-only-group");

    /// <summary>Checks the next record. Returns false once further records need no check.</summary>
    public bool Add(in EntryView record)
    {
        IReadOnlyList<EntryHeader> headers = record.HeaderCount == 0 ? [] : [.. record.ToEntry().Headers];
        bool isValid = IsDeadLetter(headers)
            || ((!record.HasKey || Accepts(_key, IdOf(record.Key, headers, SchemaFrame.KeyHeader)))
                && (record.IsTombstone || Accepts(_value, IdOf(record.Value, headers, SchemaFrame.ValueHeader))));
        if (!isValid)
        {
            Rejected.Add(_index);
        }

        _index++;
        return Rejected.Count < RejectedMax;
    }

    /// <summary>Checks a record that has only a value.</summary>
    public void Add(ReadOnlySpan<byte> value) => _ = Accepts(_value, SchemaFrame.IdOf(value));

    /// <summary>Returns 0 if there is no schema ID, and -1 for an unknown GUID.</summary>
    private int IdOf(ReadOnlySpan<byte> bytes, IReadOnlyList<EntryHeader> headers, string header) =>
        (headers.Count == 0 ? null : FrameIn(headers, header)) switch
        {
            null => SchemaFrame.IdOf(bytes),
            { Id: > 0 and var id } => id,
            { Guid: var guid } => table.Find(guid)?.Id ?? -1,
        };

    private static SchemaFrame? FrameIn(IReadOnlyList<EntryHeader> headers, string name) =>
        SchemaFrame.Find(default, headers.LastOrDefault(header => header.Name == name).Value);

    private bool Accepts(Part? part, int id)
    {
        if (part is null || id == part.LastAccepted || table.UsesOf(id).Any(part.Includes))
        {
            part?.LastAccepted = id;
            return true;
        }

        if (Problem is null)
        {
            string found = id switch { 0 => "no schema ID", < 0 => "an unknown schema GUID", _ => $"the schema ID {id}" };
            Problem = $"a record's {part.Name} has {found}, but topic {topic.Name} requires a schema of {part.Subjects}; "
                + $"serialize it with such a schema, or unset confluent.{part.Name}.schema.validation";
            Revision = id == 0 ? null : table.Revision;
        }

        return false;
    }

    /// <summary>The rule for keys or for values.</summary>
    private sealed record Part(string Name, string Subjects, Func<SubjectVersion, bool> Includes)
    {
        public int? LastAccepted { get; set; }

        /// <summary>A record name has no hyphen, which tells its subjects from those of other topics.</summary>
        public static Part? Of(TopicMetadata topic, string name, string setting, string strategy)
        {
            (ExtraTopicSettings extra, string prefix) = (topic.Configuration.Extra, $"{topic.Name}-");
            return extra.Find(setting) != "true" ? null : extra.Find(strategy) switch
            {
                RecordName => new(name, "a subject that is named after a record type", static at => PrefixOf(at.Subject).Length == 0),
                TopicRecordName => new(name, $"a subject {prefix}TYPE", at => PrefixOf(at.Subject) == prefix),
                _ => new(name, $"the subject {prefix}{name}", at => at.Subject == prefix + name),
            };
        }

        private static string PrefixOf(string subject) => subject[..(subject.LastIndexOf('-') + 1)];
    }
}
