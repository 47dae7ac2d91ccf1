using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Cluster.Metadata;

/// <summary>One version of a subject.</summary>
public readonly record struct SubjectVersion(string Subject, int Version);

/// <summary>A schema's dependency. <paramref name="Name"/> is the type name, import path or URI that the schema's text uses.</summary>
public sealed record SchemaReference(string Name, SubjectVersion Target);

/// <summary>
/// The content that identifies a schema. The metadata state machine never parses <paramref name="Text"/>, so nodes with different builds
/// cannot interpret it differently.
/// </summary>
public sealed record SchemaContent(SchemaType Type, string Text, ImmutableArray<SchemaReference> References)
{
    /// <summary>The first half of the SHA-256 hash of the type, the references and the text.</summary>
    public Guid Hash { get; } = HashOf(
        [$"{(int)Type}", .. References.Select(static one => $"{one.Name}\n{one.Target.Subject}\n{one.Target.Version}"), "", Text]);

    /// <summary>The UTF-8 size of the text and of the names in the references.</summary>
    public int Bytes { get; } = Encoding.UTF8.GetByteCount(Text)
        + References.Sum(static one => Encoding.UTF8.GetByteCount(one.Name) + Encoding.UTF8.GetByteCount(one.Target.Subject));

    /// <summary><see cref="Bytes"/>, plus 128 for the objects and the index entry of each reference.</summary>
    internal long ChargedBytes => Bytes + (128L * References.Length);

    /// <inheritdoc/>
    public bool Equals(SchemaContent? other) =>
        other is not null && Type == other.Type && Text == other.Text && References.SequenceEqual(other.References);

    /// <inheritdoc/>
    public override int GetHashCode() => Hash.GetHashCode();

    private static Guid HashOf(string[] lines) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))).AsSpan(0, 16), bigEndian: true);
}

/// <summary>A registered schema. Serialized records refer to it by either <paramref name="Id"/> or <paramref name="Guid"/>.</summary>
public sealed record StoredSchema(int Id, Guid Guid, SchemaContent Content);
