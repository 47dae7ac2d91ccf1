using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Security;

namespace Walrus.Broker.Services;

/// <summary>
/// Authorizes access to schema subjects using the client's grants on topics. A subject's topic is its name without the suffix <c>-key</c>
/// or <c>-value</c>.
/// </summary>
internal sealed class SchemaAccess(Authorizer authorizer, ClientSession session)
{
    public bool Shows(string subject) => authorizer.ShowsTopic(session, TopicOf(subject));

    /// <summary>
    /// Whether the client may see a schema. It may if it can describe a subject that uses the schema, directly or through references.
    /// </summary>
    public bool Shows(SchemaTable table, int id)
    {
        HashSet<int> seen = [id];
        for (Queue<int> pending = new([id]); pending.TryDequeue(out int next);)
        {
            foreach (SubjectVersion use in table.UsesOf(next))
            {
                if (Shows(use.Subject))
                {
                    return true;
                }

                table.ReferrersOf(use).Where(seen.Add).ToList().ForEach(pending.Enqueue);
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the client may operate on a subject. A null subject means the registry's defaults, which require the alter permission on the
    /// cluster.
    /// </summary>
    public bool May(Operation operation, string? subject) => subject is null
        ? authorizer.May(session, Operation.Alter, ResourceKind.Cluster, Grant.ClusterName)
        : authorizer.May(session, operation, ResourceKind.Topic, TopicOf(subject));

    public BrokerError? Authorize(Operation operation, string? subject, string verb) =>
        May(operation, subject)
            ? null : authorizer.Deny(session, subject is null ? $"{verb} the schema registry" : $"{verb} subject {subject}");

    public BrokerError? AuthorizeRead(SchemaTable table, int id) => Shows(table, id) ? null : authorizer.Deny(session, $"read schema {id}");

    /// <summary>
    /// Authorizes reading a subject's version, and returns null if allowed. A version that a visible schema references is allowed too,
    /// because deserializers must follow references.
    /// </summary>
    public BrokerError? AuthorizeRead(SchemaTable table, SubjectVersion at) =>
        Shows(at.Subject) || table.ReferrersOf(at).Any(id => Shows(table, id))
            ? null : authorizer.Deny(session, $"read subject {at.Subject}");

    /// <summary>Builds a client's schema. A reference without a version means the latest. The client must be allowed to read it.</summary>
    public Result<SchemaContent> Resolve(
        SchemaTable table, string? type, string text, IEnumerable<(string? Name, string? Subject, int? Version)> references)
    {
        SchemaReference[] resolved =
        [
            .. from sent in references.Take(SchemaCodec.ReferencesMax + 1)
               let subject = sent.Subject ?? ""
               let version = sent.Version > 0 ? sent.Version.Value : table.Subject(subject).Numbers(includesDeleted: false).LastOrDefault()
               select new SchemaReference(sent.Name ?? "", new SubjectVersion(subject, version)),
        ];
        return resolved.Select(one => AuthorizeRead(table, one.Target)).FirstOrDefault(static denied => denied is not null)
            ?? SchemaQueries.Parse<SchemaType>(type, RegistryError.InvalidSchema)
                .Map(given => new SchemaContent(given ?? SchemaType.Avro, text, [.. resolved]));
    }

    private static string TopicOf(string subject) =>
        subject.EndsWith("-value", StringComparison.Ordinal) ? subject[..^"-value".Length]
        : subject.EndsWith("-key", StringComparison.Ordinal) ? subject[..^"-key".Length]
        : subject;
}
