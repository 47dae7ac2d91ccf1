using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Schemas;

namespace Walrus.Broker.Services;

/// <summary>The hash of a stored schema's identity, which is null if the schema does not parse, and the cost of parsing it.</summary>
internal sealed record SchemaSummary(UInt128? Identity, long Bytes, long Steps);

/// <summary>
/// Parses the stored schemas that one lookup or compatibility check compares with. Each may have any size, but the total work is limited,
/// because many small versions can share large references.
/// </summary>
internal sealed class StoredSchemaParser(SchemaTable table)
{
    private const long BytesMax = 16L * SchemaBudget.DefaultBytes;

    // A stored schema and its references never change, so a summary is valid for as long as its schema exists.
    private static readonly ConditionalWeakTable<StoredSchema, SchemaSummary> Summaries = [];
    private static readonly ConditionalWeakTable<StoredSchema, SchemaSummary> NormalizedSummaries = [];

    private long _bytes;

    public static UInt128 HashOf(string identity) => BitConverter.ToUInt128(SHA256.HashData(MemoryMarshal.AsBytes(identity.AsSpan())));

    public Result<Schema> Parse(StoredSchema stored) => _bytes > BytesMax
        ? BrokerError.Of(
            RegistryError.TooLarge,
            "the subject's versions are too large for one check: delete unused versions, or use a level that is not transitive")
        : Parse(stored, normalizes: false, SchemaBudget.ForStoredSchema());

    /// <summary>Fails at the work limit. Summaries are kept, so a retry continues where this request has stopped.</summary>
    public Result<SchemaSummary> Summarize(StoredSchema stored, bool normalizes)
    {
        ConditionalWeakTable<StoredSchema, SchemaSummary> summaries = normalizes ? NormalizedSummaries : Summaries;
        if (summaries.TryGetValue(stored, out SchemaSummary? known))
        {
            return known;
        }

        if (_bytes > BytesMax)
        {
            return BrokerError.Unavailable("this node has not parsed all versions of the subject yet; retry");
        }

        SchemaBudget budget = SchemaBudget.ForStoredSchema();
        Result<Schema> parsed = Parse(stored, normalizes, budget);
        SchemaSummary summary = new(parsed.Error is null ? HashOf(parsed.Value.Identity) : null, budget.Bytes, budget.Steps);
        summaries.AddOrUpdate(stored, summary);
        return summary;
    }

    private Result<Schema> Parse(StoredSchema stored, bool normalizes, SchemaBudget budget)
    {
        Result<Schema> parsed = table.Parse(stored.Content, normalizes, budget);
        _bytes += budget.Bytes;
        return parsed;
    }
}
