using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>A parsed schema.</summary>
public abstract class Schema
{
    /// <summary>Maximum size of the JSON that a key or value decodes to.</summary>
    public const int DecodedBytesMax = 8 * 1024 * 1024;

    private protected Schema(string text) => Text = text;

    /// <summary>The canonical text. Schemas that differ only in white space and comments have the same canonical text.</summary>
    public string Text { get; }

    /// <summary>
    /// A text that equal schemas share, even if their canonical texts differ. If no version of a subject has a client's exact text, the
    /// registry parses the stored texts and compares identities. An identity is never stored, so it may change between releases.
    /// </summary>
    public virtual string Identity => Text;

    /// <summary>
    /// Describes an error that prevents registration, such as a Protobuf import cycle. Null if there is none.
    /// Such schemas still parse, because backups and other registries contain them.
    /// </summary>
    public string? Defect { get; private protected init; }

    private protected virtual bool HasMessageTypes => false;

    /// <summary>The base64 <c>FileDescriptorProto</c> of a Protobuf schema without a defect. Otherwise null.</summary>
    public virtual string? Serialize() => null;

    /// <summary>
    /// Returns an Avro schema with its referenced types defined inline, or null if that text would be nested too deeply. Other formats
    /// return the canonical text.
    /// </summary>
    public virtual string? Resolve() => Text;

    /// <summary>
    /// Returns the reasons why this schema cannot read data written with <paramref name="writer"/>, up to a limit. Empty if the schemas are
    /// compatible.
    /// </summary>
    public IReadOnlyList<string> FindProblemsReading(Schema writer, SchemaBudget budget)
    {
        try
        {
            return writer.GetType() == GetType()
                ? [.. Compare(writer, budget).Select(static problem => problem.ToString())]
                : ["the schema type has changed"];
        }
        catch (SchemaException failure)
        {
            return [$"compatibility cannot be checked: {failure.Message}"];
        }
        finally
        {
            budget.ReleaseMemory();
        }
    }

    /// <summary>Decodes a payload to compact UTF-8 JSON. On failure, returns false and sets <paramref name="problem"/>.</summary>
    public bool TryDecode(ReadOnlyMemory<byte> payload, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? problem) =>
        TryDecode(payload, JsonForm.None, out json, out problem);

    /// <summary>
    /// Decodes a payload. With <paramref name="namesBranches"/>, an Avro union of several types besides null is written as
    /// <c>{"type": value}</c>, so that encoding selects the same branch.
    /// </summary>
    public bool TryDecode(
        ReadOnlyMemory<byte> payload, bool namesBranches, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? problem) =>
        TryDecode(payload, namesBranches ? JsonForm.NamedBranches : JsonForm.None, out json, out problem);

    /// <summary>Decodes a payload to the given form.</summary>
    public bool TryDecode(
        ReadOnlyMemory<byte> payload, JsonForm form, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? problem)
    {
        ArrayBufferWriter<byte> bytes = new();
        using Utf8JsonWriter writer = JsonText.CreateWriter(bytes);
        try
        {
            if (payload.Length > DecodedBytesMax)
            {
                throw new SchemaException($"the payload exceeds {DecodedBytesMax} bytes");
            }

            Decode(payload, writer, form);
            JsonText.CheckLimits(writer);
            writer.Flush();
            (json, problem) = (bytes.WrittenMemory, null);
            return true;
        }
        catch (SchemaException failure)
        {
            (json, problem) = (default, failure.Message);
            return false;
        }
    }

    /// <summary>
    /// Encodes UTF-8 JSON, in the form that decoding returns, as a payload. On failure, <paramref name="problem"/> begins
    /// with the path of the field that does not fit. <paramref name="messageType"/> selects a Protobuf message; null selects the first.
    /// </summary>
    public bool TryEncode(
        ReadOnlyMemory<byte> json,
        string? messageType,
        [NotNullWhen(true)] out byte[]? payload,
        [NotNullWhen(false)] out string? problem)
    {
        try
        {
            SchemaException.Require(messageType is null || HasMessageTypes, "only a Protobuf schema has message types");
            (payload, problem) = (Encode(JsonText.ParseValue(json), messageType, new SchemaBudget()), null);
            return true;
        }
        catch (SchemaException failure)
        {
            (payload, problem) = (null, failure.Message);
            return false;
        }
    }

    /// <summary>
    /// Returns the JSON forms that a search compares, so that it finds a value however it was shown. Only the last of several forms has
    /// default values. <paramref name="json"/> is the decoded payload in any form.
    /// </summary>
    public virtual IReadOnlyList<ReadOnlyMemory<byte>> FormsToSearch(ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> json) => [json];

    /// <summary>Returns the full name of the Protobuf message in a payload that decodes. Null for other formats.</summary>
    public virtual string? MessageTypeOf(ReadOnlyMemory<byte> payload) => null;

    /// <summary>Returns what an earlier release stored for the same input, or null if it stored an equal schema.</summary>
    public virtual LegacyIdentity? FindLegacyIdentity() => null;

    private protected abstract ProblemList Compare(Schema writer, SchemaBudget budget);

    private protected abstract void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into, JsonForm form);

    private protected abstract byte[] Encode(JsonElement value, string? messageType, SchemaBudget budget);
}
