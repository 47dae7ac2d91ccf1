using static Walrus.Schemas.Tests.Examples;

namespace Walrus.Schemas.Tests;

public sealed class JsonSchemaTests
{
    private const string A = "'properties':{'a':{'type':'string'}}";
    private const string B = "'properties':{'b':{'type':'string'}}";
    private const string AB = "'properties':{'a':{'type':'string'},'b':{'type':'string'}}";
    private const string IfA = A + ",'if':{'required':['a']}";

    [Theory]
    [InlineData(A, AB, "$.b")]
    [InlineData(AB, A, null)]
    [InlineData(A + ",'allOf':[{" + B + "}]", AB, null)]
    [InlineData(A, A + ",'$ref':'#/$defs/b','$defs':{'b':{" + B + "}}", "$.b")]
    [InlineData(AB, A + ",'additionalProperties':false", null)]
    [InlineData(A, A + ",'additionalProperties':true", "$.*")]
    [InlineData(A, A + ",'patternProperties':{'^x':{}}", "$.*")]
    [InlineData("'oneOf':[{" + A + "},{" + B + "}]", "'oneOf':[{" + A + "}]", null)]
    [InlineData("'oneOf':[{" + A + "}]", "'oneOf':[{" + A + "},{" + B + "}]", "$.b")]
    [InlineData("'anyOf':[{" + B + "},{" + A + "}]", "'anyOf':[{" + A + "},{" + B + "}]", null)]
    [InlineData(IfA + ",'then':{" + B + "}", IfA + ",'then':{}", null)]
    [InlineData(IfA + ",'then':{}", IfA + ",'then':{" + B + "}", "$.b")]
    [InlineData(IfA + ",'else':{" + B + "}", IfA + ",'else':{" + B + "}", null)]
    [InlineData(IfA + ",'else':{" + B + "}", IfA + ",'then':{" + B + "}", "$.b")]
    [InlineData(A, A + ",'dependentSchemas':{'a':{" + B + "}}", "$.b")]
    [InlineData("'prefixItems':[{},{'type':'null'}]", "'prefixItems':[{}]", null)]
    [InlineData("'prefixItems':[{}]", "'allOf':[{'prefixItems':[{},{}]}]", "$[1]")]
    [InlineData("'if':{'const':{'a':''}," + A + "}", "'if':{'const':{'a':''}," + A + "}", null)]
    [InlineData("'minItems':0", "'dependentSchemas':{'a':{'items':true}}", null)]
    [InlineData("'minItems':0", "'contains':{'type':'null'}", "$[]")]
    public void Check_SchemasClosedByUnevaluatedKeywords_MayGainButNotLoseMembers(string reader, string writer, string? problem)
    {
        Closed(reader).ShouldRead(Closed(writer), problem);

        static Schema Closed(string keywords) => Of($"'unevaluatedProperties':false,'unevaluatedItems':false,{keywords}");
    }

    [Fact]
    public void Check_ThenThatIsAlsoReferenced_EvaluatesOnlyUnderItsCondition()
    {
        const string keywords = "'$ref':'#/allOf/0/then','allOf':[{'if':{'minItems':2},'then':{'items':true},'unevaluatedItems':false}]";

        Of(keywords).ShouldRead(Of(keywords), null);
    }

    [Fact]
    public void Check_ClosedUnionOfManyEvents_FitsTheBudget()
    {
        IEnumerable<string> events = Enumerable.Range(0, 30).Select(static n =>
            $"{{'properties':{{'kind':{{'const':{n}}},{string.Join(',', "abcde".Select(name => $"'{name}{n}':{{'type':'string'}}"))}}}}}");
        string keywords = $"'type':'object','unevaluatedProperties':false,'oneOf':[{string.Join(',', events)}]";

        Of(keywords).ShouldRead(Of(keywords), null);
    }

    [Theory]
    [InlineData("^(?!x-)", "name", true)]
    [InlineData("^(?!x-)", "x-name", false)]
    [InlineData("(?<!_)id$", "_id", false)]
    [InlineData("(?i)^[a-c]{2}$", "AB", true)]
    [InlineData(@"^\\p{L}+\\.\\d$", "ä.1", true)]
    [InlineData("^(a+)+$", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!", false)]
    public void Check_PatternProperties_ApplyToTheNamesThatMatch(string pattern, string name, bool matches) =>
        Of($"'patternProperties':{{'{pattern}':false}}")
            .ShouldRead(Of($"'properties':{{'{name}':{{}}}},'additionalProperties':false"), matches ? name : null);

    [Theory]
    [InlineData(@"^(.)\\1")]
    [InlineData("[")]
    public void Check_UnsupportedPattern_BlocksOnlyChangesThatDependOnIt(string pattern)
    {
        string kept = $"'patternProperties':{{'{pattern}':{{'type':'string'}}}},'additionalProperties':false";

        Of($"{kept},{AB}").ShouldRead(Of($"{kept},{A}"), null);
        Of($"{kept},{A}").ShouldRead(Of($"{kept},{AB}"), "$.b");
    }

    [Theory]
    [InlineData("http://json-schema.org/draft-04/schema#")]
    [InlineData("http://json-schema.org/draft-07/schema#/definitions/stringArray")]
    [InlineData("https://json-schema.org/draft/2019-09/meta/core")]
    [InlineData("https://json-schema.org/draft/2020-12/schema")]
    public void Ref_ToAStandardMetaSchema_IsAConstraint(string uri)
    {
        Of($"'$ref':'{uri}','title':'t'").ShouldRead(Of($"'$ref':'{uri}'"), null);
        Of($"'$ref':'{uri}'").ShouldRead(Of("'type':'object'"), "json-schema.org");
    }

    [Fact]
    public void Ref_WithAControlCharacterAsItsHost_IsRejected() =>
        SchemaParser.TryParse(Source(SchemaType.Json, "{'$ref':'file://///\u202e'}"), normalizes: false, out _, out _).ShouldBeFalse();

    [Fact]
    public void Parse_RepeatedKey_KeepsItsLastValue() =>
        Of("'type':'text','properties':{'a':1,'a':{}},'type':'object'").Text.ShouldBe("""{"type":"object","properties":{"a":{}}}""");

    [Fact]
    public void Normalize_RepeatedId_MeansTheSameAsTheStoredText()
    {
        const string text = "{'$ref':'x','$defs':{'b':{'$id':'x','type':'null'},'a':{'$id':'x','type':'string'}}}";
        Schema normalized = Parse(Source(SchemaType.Json, text), normalizes: true);

        Parse(SchemaType.Json, normalized.Text).ShouldRead(normalized, null);
    }

    private static Schema Of(string keywords) => Parse(SchemaType.Json, $"{{{keywords}}}");
}
