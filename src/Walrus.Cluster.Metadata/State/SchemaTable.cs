using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The state of the schema registry. A schema is kept as long as a version of some subject uses it.</summary>
public sealed record SchemaTable
{
    private SchemaTable()
    {
    }

    /// <summary>A registry that was never changed.</summary>
    public static SchemaTable Empty { get; } = new();

    /// <summary>Counts the commands that have changed the table.</summary>
    public long Revision { get; internal init; }

    /// <summary>The next schema ID, greater than every ID that was ever used.</summary>
    public int NextId { get; internal init; } = 1;

    /// <summary>The settings of the subjects that have none of their own.</summary>
    public SchemaSettings Defaults { get; internal init; }

    /// <summary>The schemas by ID.</summary>
    public ImmutableSortedDictionary<int, StoredSchema> Schemas { get; private init; } = ImmutableSortedDictionary<int, StoredSchema>.Empty;

    /// <summary>The subjects that have versions or settings, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, SchemaSubject> Subjects { get; private init; } =
        ImmutableSortedDictionary.Create<string, SchemaSubject>(StringComparer.Ordinal);

    /// <summary>The total size of the schemas.</summary>
    public long Bytes { get; private init; }

    /// <summary>The number of versions in all subjects, including soft-deleted ones.</summary>
    public int VersionCount { get; private init; }

    /// <summary>
    /// The size that limits new requests: <see cref="SchemaContent.ChargedBytes"/> of each schema, and the length of a subject's name once
    /// for the subject and once for each version. The state machine's own limit uses <see cref="Bytes"/>, as in every release.
    /// </summary>
    internal long ChargedBytes { get; private init; }

    private Index<int, SubjectVersion> Uses { get; init; } = new([]);

    private Index<SubjectVersion, int> Referrers { get; init; } = new([]);

    /// <summary>The schema IDs, indexed both by GUID and by content hash. The two keys can differ only for an imported schema.</summary>
    private Index<Guid, int> Ids { get; init; } = new([]);

    /// <summary>Returns a subject, which is empty if it does not exist.</summary>
    public SchemaSubject Subject(string name) => Subjects.GetValueOrDefault(name, SchemaSubject.Empty);

    /// <summary>Returns a version, or null.</summary>
    public SchemaVersion? Find(SubjectVersion at) =>
        Subject(at.Subject).Versions.TryGetValue(at.Version, out SchemaVersion found) ? found : null;

    /// <summary>Returns the schema with this GUID, or null.</summary>
    public StoredSchema? Find(Guid guid) => SchemasOf(guid).FirstOrDefault(schema => schema.Guid == guid);

    /// <summary>Returns the schemas with this content, ordered by ID. There can be several only if they were imported.</summary>
    public IEnumerable<StoredSchema> Find(SchemaContent content) => SchemasOf(content.Hash).Where(schema => schema.Content == content);

    /// <summary>Returns the schema of a version that exists.</summary>
    public StoredSchema SchemaOf(SubjectVersion at) => Schemas[Subjects[at.Subject].Versions[at.Version].Id];

    /// <summary>Returns the versions that use a schema, in no particular order.</summary>
    public ImmutableHashSet<SubjectVersion> UsesOf(int id) => Uses[id];

    /// <summary>Returns the IDs of the schemas that reference a version directly, in no particular order.</summary>
    public ImmutableHashSet<int> ReferrersOf(SubjectVersion at) => Referrers[at];

    internal SchemaTable With(StoredSchema schema) => this with
    {
        Schemas = Schemas.Add(schema.Id, schema),
        NextId = Math.Max(NextId, schema.Id + 1),
        Bytes = Bytes + schema.Content.Bytes,
        ChargedBytes = ChargedBytes + schema.Content.ChargedBytes,
        Ids = Ids.With(schema.Guid, schema.Id).With(schema.Content.Hash, schema.Id),
        Referrers = schema.Content.References.Aggregate(Referrers, (index, reference) => index.With(reference.Target, schema.Id)),
    };

    /// <summary>Adds a version, or changes whether it is soft-deleted.</summary>
    internal SchemaTable With(SubjectVersion at, SchemaVersion version)
    {
        SchemaSubject subject = Subject(at.Subject);
        return With(at.Subject, subject with { Versions = subject.Versions.SetItem(at.Version, version) }) with
        {
            Uses = Uses.With(version.Id, at),
        };
    }

    internal SchemaTable With(string name, SchemaSubject subject) => this with
    {
        Subjects = EntriesOf(subject) == 0 ? Subjects.Remove(name) : Subjects.SetItem(name, subject),
        VersionCount = VersionCount + subject.Versions.Count - Subject(name).Versions.Count,
        ChargedBytes = ChargedBytes + ((long)name.Length * (EntriesOf(subject) - EntriesOf(Subject(name)))),
    };

    /// <summary>Removes a version, and its schema if no other version uses it.</summary>
    internal SchemaTable Without(SubjectVersion at)
    {
        (SchemaSubject subject, StoredSchema schema) = (Subject(at.Subject), SchemaOf(at));
        SchemaTable table =
            With(at.Subject, subject with { Versions = subject.Versions.Remove(at.Version) }) with { Uses = Uses.Without(schema.Id, at) };
        return !table.Uses[schema.Id].IsEmpty ? table : table with
        {
            Schemas = Schemas.Remove(schema.Id),
            Bytes = Bytes - schema.Content.Bytes,
            ChargedBytes = table.ChargedBytes - schema.Content.ChargedBytes,
            Ids = Ids.Without(schema.Guid, schema.Id).Without(schema.Content.Hash, schema.Id),
            Referrers = schema.Content.References.Aggregate(Referrers, (index, reference) => index.Without(reference.Target, schema.Id)),
        };
    }

    private static int EntriesOf(SchemaSubject subject) =>
        subject.Versions.IsEmpty && subject.Settings == default ? 0 : 1 + subject.Versions.Count;

    private IEnumerable<StoredSchema> SchemasOf(Guid key) => Ids[key].Order().Select(id => Schemas[id]);

    /// <summary>An immutable map from a key to a set.</summary>
    private sealed class Index<TKey, TValue>(ImmutableDictionary<TKey, ImmutableHashSet<TValue>> sets)
        where TKey : notnull
    {
        public ImmutableHashSet<TValue> this[TKey key] => sets.GetValueOrDefault(key, []);

        public Index<TKey, TValue> With(TKey key, TValue value) => new(sets.SetItem(key, this[key].Add(value)));

        public Index<TKey, TValue> Without(TKey key, TValue value) =>
            new(this[key].Remove(value) is { IsEmpty: false } rest ? sets.SetItem(key, rest) : sets.Remove(key));
    }
}
