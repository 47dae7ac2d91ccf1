using System.Text;

namespace Walrus.Schemas.Tests;

public sealed class EncoderTests(ITestOutputHelper output)
{
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}";
    private const string Time = "{'type':'long','logicalType':'timestamp-millis'}";
    private const string Line =
        "{'type':'record','name':'L','fields':[{'name':'n','type':'int'},{'name':'b','type':'bytes','default':'ÿ'}]}";

    private static readonly Dictionary<SchemaType, string> Values = new()
    {
        [SchemaType.Avro] = "{'id':'00112233-4455-6677-8899-aabbccddeeff','state':'PAID','price':-19.90,"
            + "'time':'2026-01-31T12:00:00.123Z','tags':{'a':['Zoë']},'next':null}",
        [SchemaType.Json] = "{'id':7,'state':'new','lines':['a','bcd'],'next':{'id':8},'x-y':'a'}",
        [SchemaType.Protobuf] = "{'id':-7,'lines':{'a':{'name':'Zoë','prices':[1.5,'NaN']}},'state':'NEW','time':{'seconds':9}}",
    };

    [Theory]
    [InlineData("'long'", "-9223372036854775808", "FFFFFFFFFFFFFFFFFF01")]
    [InlineData("'int'", "2147483648", "$: expected int, but found 2147483648")]
    [InlineData("'int'", "1.5", "$: expected int, but found 1.5")]
    [InlineData("'int'", "'1'", "$: expected int, but found '1'")]
    [InlineData("'float'", "1e39", "$: expected float, but found 1e39")]
    [InlineData("'bytes'", "'AQI='", "0102")]
    [InlineData(Money, "-1.28", "80")]
    [InlineData(Money, "1.285", "$: expected a decimal of at most 5 digits, 2 of them after the point, but found 1.285")]
    [InlineData(Money, "1e3", "$: expected a decimal of at most 5 digits, 2 of them after the point, but found 1e3")]
    [InlineData("{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':5}", "-1", "FFFFFF")]
    [InlineData(Time, "'1970-01-01T01:00:00.001+01:00'", "02")]
    [InlineData(Time, "'1970-01-01'", "$: expected a timestamp-millis such as '2026-01-31T12:00:00.000Z', but found '1970-01-01'")]
    [InlineData(Time, "'1970-01-01T00:00:00.0010000Z'", "02")]
    [InlineData("{'type':'int','logicalType':'date'}", "'1969-12-31'", "01")]
    [InlineData("['null','int','long']", "{'long':1}", "0402")]
    [InlineData("['float','long']", "16777217", "0282808010")]
    [InlineData("['bytes','string']", "'abcd'", "020861626364")]
    [InlineData("['null','int']", "true", "$: expected null or int, but found true")]
    [InlineData(Line, "{'n':1}", "0202FF")]
    [InlineData(Line, "{'n':1,'m':2}", "$.m: L has no such field")]
    [InlineData($"['null',{{'type':'array','items':{Line}}}]", "[{'n':1},{}]", "$[1].n: the field is missing, and has no default")]
    public void Avro_Value_GivesItsBytesOrItsProblem(string schema, string json, string expected) =>
        Encode(Examples.Parse(SchemaType.Avro, schema), json).ShouldBe(expected);

    [Theory]
    [InlineData("timestamp-millis", "2026-01-31T12:00:00.1234567Z", "more decimals than a timestamp-millis stores: round it to 3")]
    [InlineData("timestamp-micros", "2026-01-31T12:00:00.1234567+01:00", "round it to 6")]
    [InlineData("local-timestamp-millis", "2026-01-31T12:00:00.1234567", "round it to 3")]
    [InlineData("time-micros", "12:00:00.1234567", "round it to 6")]
    [InlineData("timestamp-millis", "2026-01-31T12:00:00.1234567", "has no time zone")]
    [InlineData("local-timestamp-micros", "2026-01-31T12:00:00Z", "has a time zone")]
    public void Avro_TimeThatDoesNotFit_IsRejectedWithTheCause(string logicalType, string time, string cause)
    {
        string type = $"{{'type':'long','logicalType':'{logicalType}'}}";

        Encode(Examples.Parse(SchemaType.Avro, type), $"'{time}'").ShouldContain(cause);
        Encode(Examples.Parse(SchemaType.Avro, $"['null',{type}]"), $"'{time}'").ShouldContain(cause);
    }

    [Theory]
    [InlineData(null, "{'state':'PAID','ID':'-1'}", "0008011801")]
    [InlineData(null, "{'id':0,'state':'NEW','time':null}", "001800")]
    [InlineData(null, "{'time':'1969-12-31T23:59:59.000000001Z'}", "002A0D08FFFFFFFFFFFFFFFFFF011001")]
    [InlineData("Order.Line", "{'prices':[0]}", "04000012080000000000000000")]
    [InlineData("Line", "{}", "the schema has no message type 'Line': use one of shop.Order, shop.Order.Line, shop.Order.Late")]
    [InlineData(null, "{'state':'NEW','token':''}", "$.token: 'state' already sets payment")]
    [InlineData(null, "{'state':'paid'}", "$.state: expected one of NEW, PAID, but found 'paid'")]
    [InlineData(null, "{'lines':{'a':{'prices':[1,'x']}}}", "$.lines.a.prices[1]: expected double, but found 'x'")]
    [InlineData(null, "{'old':1}", "$.old: shop.Order has no such field")]
    public void Protobuf_Value_GivesItsBytesOrItsProblem(string? type, string json, string expected) =>
        Encode(Examples.Parse(SchemaType.Protobuf, Examples.Protobuf), json, type).ShouldBe(expected);

    [Theory]
    [InlineData(Examples.Json, "{'id':1.0}", "{'id':0}", "$.id: expected at least 1")]
    [InlineData(Examples.Json, "{'id':1,'state':2,'next':null}", "{'id':1,'state':2,'next':{}}", "$.next.id: the required field")]
    [InlineData(Examples.Json, "{'id':1,'x-a':'a'}", "{'id':1,'x-a':'b'}", "$.x-a: expected pattern")]
    [InlineData(Examples.Json, "{'id':1}", "{'id':1,'y':1}", "$.y: the schema does not allow")]
    [InlineData(Examples.Json, "{'id':1,'lines':['a']}", "{'id':1,'lines':['a','a']}", "$.lines: expected uniqueItems")]
    [InlineData(Examples.Json, "{'id':1,'lines':['abc']}", "{'id':1,'lines':['0123456789']}", "$.lines[0]: expected at most 9")]
    [InlineData("{'oneOf':[{'type':'integer'},{'type':'number'}]}", "1.5", "1", "$: the value matches more than one")]
    [InlineData("{'multipleOf':0.01}", "19.99", "19.999", "$: expected a multiple of 0.01")]
    [InlineData("{'format':'date-time'}", "'2026-01-31T12:00:00Z'", "'yesterday'", "$: expected the format date-time")]
    [InlineData("{'allOf':[{'properties':{'a':true}}],'unevaluatedProperties':false}", "{'a':1}", "{'a':1,'b':1}", "$.b: ")]
    [InlineData("{'contains':{'const':1},'unevaluatedItems':false}", "[1,1]", "[1,2]", "$[1]: ")]
    [InlineData("{'items':{'$dynamicRef':'#x'}}", "[]", "[1]", "$[0]: the value cannot be validated")]
    [InlineData("true", "{'a':1}", "{'a':1,'a':2}", "the text is not valid JSON")]
    public void JsonSchema_Keyword_SeparatesValidFromInvalid(string text, string valid, string invalid, string problem)
    {
        Schema schema = Examples.Parse(SchemaType.Json, text);

        Encode(schema, valid).ShouldBe(Convert.ToHexString(BytesOf(valid)));
        Encode(schema, invalid).ShouldStartWith(problem);
    }

    [Theory]
    [InlineData(SchemaType.Avro)]
    [InlineData(SchemaType.Json)]
    [InlineData(SchemaType.Protobuf)]
    public void Encode_OfMutatedValues_IsRejectedOrSurvivesARoundTrip(SchemaType type)
    {
        Schema schema = Examples.Parse(type, Examples.Of(type));
        string[] fragments = ["null", "[]", "{}", "''", "-", "1e999", "0.000", "true", @"\ud800", "99999999999999999999", "'id':1,"];
        schema.Decode(Encode(schema, Values[type])).Replace('"', '\'').ShouldBe(Values[type]);

        Fuzz.Run(output, quickInputs: 2_000, random =>
        {
            if (schema.TryEncode(BytesOf(random.Mutate(Values[type], fragments)), null, out byte[]? payload, out _))
            {
                schema.TryDecode(payload, out ReadOnlyMemory<byte> json, out string? problem).ShouldBeTrue(problem);
                schema.TryEncode(json, null, out byte[]? again, out problem).ShouldBeTrue(problem);
                again.ShouldBe(payload);
            }
        });
    }

    [Theory]
    [InlineData(SchemaType.Json, "{'$ref':'#'}")]
    [InlineData(SchemaType.Avro, "{'type':'record','name':'R','fields':[{'name':'r','type':'R','default':{}}]}")]
    public void Encode_WithAnEndlessSchema_StopsAtTheBudget(SchemaType type, string schema) =>
        Encode(Examples.Parse(type, schema), "{}").ShouldContain("nested more than");

    [Fact]
    public void Union_OfRecordsWithTheSameFields_NeedsAndKeepsTheTypeName()
    {
        Schema schema = Examples.Parse(SchemaType.Avro, $"[{Line},{Line.Replace("'L'", "'M'", StringComparison.Ordinal)}]");

        Encode(schema, "{'n':1}").ShouldBe("$: the value fits L and M: write {'TYPE': value}");
        schema.TryDecode(Convert.FromHexString("020200"), namesBranches: true, out ReadOnlyMemory<byte> json, out _).ShouldBeTrue();
        Encode(schema, Encoding.UTF8.GetString(json.Span)).ShouldBe("020200");
    }

    [Fact]
    public void Diff_OfRandomLines_HoldsBothTexts() => Fuzz.Run(output, quickInputs: 500, random =>
    {
        (string[] before, string[] after) = (Lines(), Lines());

        IReadOnlyList<string> diff = SchemaDiff.Compare(before, after);

        diff.Where(line => line[0] != '+').Select(line => line[1..]).ShouldBe(before);
        diff.Where(line => line[0] != '-').Select(line => line[1..]).ShouldBe(after);
        diff.Any(line => line[0] == ' ').ShouldBe(before.Intersect(after, StringComparer.Ordinal).Any());

        string[] Lines() => random.GetItems<string>(["a", "b", "c"], random.Next(8));
    });

    private static byte[] BytesOf(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static string Encode(Schema schema, string json, string? type = null) =>
        schema.TryEncode(BytesOf(json), type, out byte[]? payload, out string? problem)
            ? Convert.ToHexString(payload)
            : problem.Replace('"', '\'');
}
