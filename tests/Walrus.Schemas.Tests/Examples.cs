using System.Text;

namespace Walrus.Schemas.Tests;

/// <summary>One schema of each format that uses most of its features. In JSON texts, apostrophes stand for quotation marks.</summary>
internal static class Examples
{
    public const string Avro = """
        {'name':'shop.Order','doc':'An order','type':'record','fields':[
          {'name':'id','type':{'type':'fixed','name':'Id','size':16,'logicalType':'uuid'}},
          {'name':'state','type':{'type':'enum','name':'other.State','symbols':['NEW','PAID'],'default':'NEW'}},
          {'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}},
          {'name':'time','type':{'type':'long','logicalType':'timestamp-millis'},'aliases':['at']},
          {'name':'tags','type':{'type':'map','values':{'type':'array','items':{'type':'string'}}},'default':{}},
          {'name':'next','type':['null','shop.Order'],'default':null}]}
        """;

    public const string Json = """
        {'$id':'https://shop.example/order','type':'object','additionalProperties':false,'required':['id'],
         'properties':{'id':{'type':'integer','minimum':1,'multipleOf':1},'state':{'enum':['new',2,null]},
           'lines':{'type':'array','items':{'$ref':'#/definitions/line'},'uniqueItems':true},
           'next':{'oneOf':[{'type':'null'},{'$ref':'#'}]}},
         'patternProperties':{'^x-':{'type':'string','pattern':'a+'}},'dependencies':{'next':['state']},
         'definitions':{'line':{'allOf':[{'type':'string'},{'not':{'const':''}}],'if':{'minLength':3},'then':{'maxLength':9}}}}
        """;

    public const string Protobuf = """
        syntax = "proto3";
        package shop; // A comment with { and ".
        import "google/protobuf/timestamp.proto";
        import "confluent/meta.proto";
        option csharp_namespace = "Shop.Contracts";
        /* Another } comment. */
        message Order {
          reserved 20 to 29, 100 to max;
          reserved "old";
          sint64 id = 1 [json_name = "ID", deprecated = true];
          message Line { string name = 1 [(confluent.field_meta) = { doc: "the \"name\"", tags: "PII" }]; repeated double prices = 2; }
          map<string, Line> lines = 2;
          message Late { bool yes = 1; }
          oneof payment { State state = 3; bytes token = 4; }
          optional google.protobuf.Timestamp time = 5;
        }
        enum State { NEW = 0; PAID = 1; reserved 5; }
        service Orders { rpc Watch(Order) returns (stream Order); }
        """;

    public static string Of(SchemaType type) => type switch { SchemaType.Avro => Avro, SchemaType.Json => Json, _ => Protobuf };

    public static SchemaSource Source(SchemaType type, string text, params (string Name, string Text)[] references) => new(
        type,
        type == SchemaType.Protobuf ? text : text.Replace('\'', '"'),
        [.. references.Select(reference => KeyValuePair.Create(reference.Name, Source(type, reference.Text)))]);

    public static Schema Parse(SchemaType type, string text, params (string Name, string Text)[] references) =>
        Parse(Source(type, text, references), normalizes: false);

    public static Schema Parse(SchemaSource source, bool normalizes = false)
    {
        SchemaParser.TryParse(source, normalizes, out Schema? schema, out string? problem).ShouldBeTrue(problem);
        return schema!;
    }

    /// <summary>Asserts that the first problem contains <paramref name="expected"/>, or that there is none.</summary>
    public static void ShouldRead(this Schema reader, Schema writer, string? expected)
    {
        IReadOnlyList<string> problems = reader.FindProblemsReading(writer, new SchemaBudget());
        if (expected is null)
        {
            problems.ShouldBeEmpty();
            return;
        }

        problems.ShouldNotBeEmpty();
        problems[0].ShouldContain(expected);
    }

    /// <summary>Returns the JSON with apostrophes, or the problem.</summary>
    public static string Decode(this Schema schema, string hex) =>
        schema.TryDecode(
            Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)), out ReadOnlyMemory<byte> json, out string? problem)
            ? Encoding.UTF8.GetString(json.Span).Replace('"', '\'')
            : problem;
}
