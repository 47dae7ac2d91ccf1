using static Walrus.Schemas.Tests.Examples;

namespace Walrus.Schemas.Tests;

/// <summary>Each case has the reader, the writer, and a part of the first problem or null.</summary>
public sealed class CompatibilityTests
{
    private const string Closed = "'type':'object','additionalProperties':false";

    [Theory]
    [InlineData("'long'", "'int'", null)]
    [InlineData("'int'", "'long'", "R.f: the writer's long cannot be read as int")]
    [InlineData("'bytes'", "'string'", null)]
    [InlineData("['null','double']", "'float'", null)]
    [InlineData("'int'", "['null','int']", "null cannot be read as int")]
    [InlineData("['null','int']", "['null','int','string']", "no branch for the writer's string")]
    [InlineData("{'type':'array','items':'int'}", "{'type':'array','items':'long'}", "R.f[]:")]
    [InlineData("{'type':'enum','name':'E','symbols':['A']}", "{'type':'enum','name':'E','symbols':['A','B']}", "lacks the symbol B")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'A'}", "{'type':'enum','name':'E','symbols':['A','B']}", null)]
    [InlineData("{'type':'fixed','name':'F','size':1}", "{'type':'fixed','name':'F','size':2}", "has 1 bytes")]
    [InlineData("{'type':'fixed','name':'G','size':1}", "{'type':'fixed','name':'F','size':1}", "F cannot be read as G")]
    [InlineData("{'type':'fixed','name':'G','aliases':['F'],'size':1}", "{'type':'fixed','name':'F','size':1}", null)]
    [InlineData("['null','R']", "['null','R']", null)]
    [InlineData("'int'},{'name':'g','type':'int'", "'int'", "R.g: the writer lacks this field")]
    [InlineData("'int'},{'name':'g','type':'int','default':1", "'int'", null)]
    [InlineData("'int'},{'name':'g','type':'int','aliases':['h']", "'int'},{'name':'h','type':'int'", null)]
    public void Avro_ChangedField_FollowsTheSpecification(string reader, string writer, string? problem)
    {
        Record(reader).ShouldRead(Record(writer), problem);

        static Schema Record(string type) =>
            Parse(SchemaType.Avro, $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type}}}]}}");
    }

    [Theory]
    [InlineData("'type':'number'", "'type':'integer'", null)]
    [InlineData("'type':'integer'", "'type':'number'", "allows the type number")]
    [InlineData("'oneOf':[{'type':'null'},{'type':'string'}]", "'type':['string','null']", null)]
    [InlineData("'type':'string'", "'anyOf':[{'type':'null'},{'type':'string'}]", "allows the type null")]
    [InlineData("'enum':['a']", "'enum':['a','b']", "lacks \"b\"")]
    [InlineData("'type':'string','maxLength':1", "'enum':['a','b']", null)]
    [InlineData("'maximum':5", "'type':'number','maximum':6", "maximum 5 is stricter")]
    [InlineData("'minimum':1", "'type':'integer','exclusiveMinimum':0", null)]
    [InlineData("'minimum':0,'exclusiveMinimum':true", "'type':'number','minimum':0", "minimum 0 is stricter")]
    [InlineData("'multipleOf':0.1", "'type':'number','multipleOf':0.3", null)]
    [InlineData("'pattern':'a'", "'pattern':'b'", "has the constraint pattern \"a\"")]
    [InlineData("'items':{'type':'string'}", "'type':'array','items':[{'type':'string'}]", "$[]:")]
    [InlineData("'items':{'type':'string'}", "'type':'array','items':[{'type':'string'}],'additionalItems':false", null)]
    [InlineData(Closed + ",'properties':{'a':{'type':'string'}}", Closed, null)]
    [InlineData("'properties':{'a':{'type':'string'}}", "'type':'object'", "$.a: the reader restricts this property")]
    [InlineData(Closed, Closed + ",'properties':{'a':{}}", "$.a: the writer allows a value here")]
    [InlineData(Closed, "'type':'object'", "$.*:")]
    [InlineData("'required':['a']", Closed, "$.a: the reader requires")]
    [InlineData("'required':['a'],'properties':{'a':{'default':1}}", Closed, null)]
    [InlineData(Closed + ",'patternProperties':{'^a':{'type':'null'}}", Closed + ",'properties':{'ab':{'type':'null'}}", null)]
    [InlineData("'not':{'type':'number'}", "'not':{'type':'integer'}", "not is new, or stricter")]
    [InlineData("'$ref':'#/$defs/a','$defs':{'a':{'type':'null'}}", "'$ref':'#/$defs/a','$defs':{'a':{'type':'string'}}", "type string")]
    [InlineData(
        "'allOf':[{'if':{'minimum':0},'then':{'multipleOf':2}},{'if':{'maximum':0},'then':{'multipleOf':3}}]",
        "'allOf':[{'if':{'minimum':0},'then':{'multipleOf':3}},{'if':{'maximum':0},'then':{'multipleOf':2}}]",
        "then")]
    [InlineData(
        "'allOf':[{'if':{'minimum':0},'then':{'multipleOf':2}},{'if':{'maximum':0},'then':{'multipleOf':3}}]",
        "'allOf':[{'if':{'minimum':0},'then':{'multipleOf':4}},{'if':{'maximum':0},'then':{'multipleOf':9}}]",
        null)]
    [InlineData("'contains':{}", "'contains':{},'minContains':0", "contains")]
    [InlineData("'contains':{},'minContains':2,'maxContains':5", "'contains':{},'minContains':3,'maxContains':4", null)]
    [InlineData("'contains':{},'maxContains':1", "'contains':{'type':'null'},'maxContains':1", "contains")]
    [InlineData("'contains':{'const':3}", "'allOf':[{'contains':{'const':1}},{'contains':{'const':2}}]", "contains")]
    [InlineData("'propertyNames':{'type':'string'}", "'type':'object'", null)]
    [InlineData("'const':1e-30", "'const':2e-30", "lacks")]
    public void JsonSchema_ChangedKeyword_AcceptsAllThatTheWriterAllows(string reader, string writer, string? problem) =>
        Parse(SchemaType.Json, $"{{{reader}}}").ShouldRead(Parse(SchemaType.Json, $"{{{writer}}}"), problem);

    [Theory]
    [InlineData("optional uint64 b = 1; optional string c = 2;", "optional bool a = 1; optional string d = 3;", null)]
    [InlineData("optional sint32 a = 1;", "optional int32 a = 1;", "M.a: the writer's int32 cannot be read as sint32")]
    [InlineData("repeated bytes a = 1;", "optional string a = 1;", null)]
    [InlineData("repeated int32 a = 1;", "optional int32 a = 1;", "between repeated and singular")]
    [InlineData("required int32 a = 1;", "", "the writer lacks this required field")]
    [InlineData("", "required int32 a = 1;", "the reader lacks this required field")]
    [InlineData("", "message N {}", "M.N: the reader lacks this message")]
    [InlineData("message N {} optional N a = 1;", "message N {} optional M a = 1;", ".M cannot be read as .M.N")]
    [InlineData("map<string, int64> b = 1;", "map<string, int32> a = 1;", null)]
    [InlineData("map<string, float> a = 1;", "map<string, int32> a = 1;", "M.a.value")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "optional int32 a = 1;", null)]
    [InlineData("oneof o { int32 a = 1; }", "oneof o { int32 a = 1; int32 b = 2; }", "oneof o lacks this field")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "optional int32 a = 1; optional int32 b = 2;", "both a and b")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "oneof o { int32 a = 1; } optional int32 b = 2;", "both a and b")]
    public void Protobuf_ChangedField_FollowsConfluentsRules(string reader, string writer, string? problem) =>
        Parse(SchemaType.Protobuf, $"message M {{ {reader} }}")
            .ShouldRead(Parse(SchemaType.Protobuf, $"message M {{ {writer} }}"), problem);

    [Theory]
    [InlineData("G g = 1 [features.message_encoding = DELIMITED];", "optional group G = 1 {}", null)]
    [InlineData("G g = 1;", "optional group G = 1 {}", "delimited")]
    [InlineData("G g = 1 [features.message_encoding = DELIMITED];", "message G {} optional G g = 1;", "delimited")]
    [InlineData("G g = 1 [features.field_presence = LEGACY_REQUIRED];", "", "the writer lacks this required field")]
    public void Protobuf_FeatureOfAnEdition_CountsLikeItsProto2Form(string reader, string writer, string? problem) =>
        Parse(SchemaType.Protobuf, $"edition = '2023'; message M {{ message G {{}} {reader} }}")
            .ShouldRead(Parse(SchemaType.Protobuf, $"message M {{ {writer} }}"), problem);

    [Fact]
    public void Avro_RecursiveTypeThatFailsInOneBranch_AlsoFailsInALaterField()
    {
        Of("int", ",{'type':'record','name':'other.A','fields':[]}").ShouldRead(Of("long", ""), "long cannot be read as int");

        static Schema Of(string type, string otherBranch) => Parse(SchemaType.Avro, $$$"""
            {'type':'record','name':'R','fields':[
              {'name':'first','type':[{'type':'record','name':'A','fields':[
                {'name':'b','type':{'type':'record','name':'B','fields':[{'name':'a','type':['null','A']}]}},
                {'name':'n','type':'{{{type}}}'}]}{{{otherBranch}}}]},
              {'name':'second','type':'B'}]}
            """);
    }

    [Fact]
    public void JsonSchema_RecursiveTypeThatFailsInOneBranch_AlsoFailsInALaterProperty()
    {
        Of("integer").ShouldRead(Of("number"), "allows the type number");

        static Schema Of(string type) => Parse(SchemaType.Json, $$$$"""
            {'properties':{'first':{'anyOf':[{'$ref':'#/$defs/a'},{}]},'second':{'$ref':'#/$defs/c'}},
             '$defs':{'a':{'properties':{'b':{'$ref':'#/$defs/b'}}},
                      'b':{'properties':{'c':{'$ref':'#/$defs/c'},'n':{'type':'{{{{type}}}}'}}},
                      'c':{'properties':{'a':{'$ref':'#/$defs/a'}}} }}
            """);
    }

    [Fact]
    public void JsonSchema_WithTheIdOfItsReference_ResolvesPointersInItself()
    {
        Of("integer").ShouldRead(Of("number"), "allows the type number");

        static Schema Of(string type) => Parse(SchemaType.Json, Text(type), ("other", Text("null")));

        static string Text(string type) => "{'$id':'https://a.example/root','$ref':'#/$defs/a','$defs':{'a':{'type':'" + type + "'}}}";
    }

    [Fact]
    public void Check_OtherTypeOrPackage_IsIncompatible()
    {
        Parse(SchemaType.Avro, "'string'").ShouldRead(Parse(SchemaType.Json, "{}"), "schema type");
        Parse(SchemaType.Protobuf, "package a;").ShouldRead(Parse(SchemaType.Protobuf, "package b;"), "package");
    }

    [Theory]
    [InlineData(SchemaType.Avro, "'a.F'", "{'type':'fixed','name':'a.F','size':1}", "{'type':'fixed','name':'a.F','size':2}")]
    [InlineData(SchemaType.Json, "{'$id':'https://a.example/b','$ref':'f'}", "{'type':'null'}", "{'type':'string'}")]
    [InlineData(SchemaType.Protobuf, "import \"f\"; message M { optional F f = 1; }", "message F {}", "message F { required bool a = 1; }")]
    public void Check_ChangeInAReferencedSchema_IsFound(SchemaType type, string text, string before, string after)
    {
        Parse(type, text, ("f", before)).ShouldRead(Parse(type, text, ("f", before)), null);
        Parse(type, text, ("f", after)).ShouldRead(Parse(type, text, ("f", before)), "");
    }

    [Fact]
    public void JsonSchema_WithExponentiallyManyCases_ExhaustsTheBudget()
    {
        string choices = string.Join(',', Enumerable.Repeat("{'anyOf':[{'minLength':1},{'maxLength':9}]}", 60));
        Schema schema = Parse(SchemaType.Json, $"{{'allOf':[{choices}]}}");

        schema.ShouldRead(schema, "steps");
    }

    [Fact]
    public void Avro_LongChainOfNamedTypes_IsRejectedWithoutOverflowingTheStack()
    {
        IEnumerable<string> records = Enumerable.Range(1, 5_000)
            .Select(static n => $"{{'type':'record','name':'R{n}','fields':[{{'name':'f','type':'{(n == 1 ? "int" : $"R{n - 1}")}'}}]}}");
        Schema schema = Parse(SchemaType.Avro, "'R5000'", ("all", $"[{string.Join(',', records)}]"));

        schema.ShouldRead(schema, "levels deep");
    }
}
