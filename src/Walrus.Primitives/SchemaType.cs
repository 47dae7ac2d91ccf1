namespace Walrus;

/// <summary>The format of a schema in the schema registry. The numeric values are persisted and must not change.</summary>
public enum SchemaType
{
    /// <summary>Apache Avro.</summary>
    Avro = 0,

    /// <summary>Protocol Buffers.</summary>
    Protobuf = 1,

    /// <summary>JSON Schema.</summary>
    Json = 2,
}
