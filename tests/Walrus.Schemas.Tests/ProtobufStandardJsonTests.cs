using System.Text;

namespace Walrus.Schemas.Tests;

/// <summary>In JSON texts, apostrophes stand for quotation marks.</summary>
public sealed class ProtobufStandardJsonTests(ITestOutputHelper output)
{
    private static readonly Schema Event = Examples.Parse(SchemaType.Protobuf, """
        syntax = "proto3";
        import "google/protobuf/any.proto";
        import "google/protobuf/duration.proto";
        import "google/protobuf/field_mask.proto";
        import "google/protobuf/struct.proto";
        import "google/protobuf/timestamp.proto";
        import "google/protobuf/wrappers.proto";
        message Event {
          google.protobuf.Timestamp time = 1;
          google.protobuf.Duration took = 2;
          google.protobuf.FieldMask mask = 3;
          google.protobuf.Struct data = 4;
          google.protobuf.Value any_value = 5;
          google.protobuf.ListValue list = 6;
          google.protobuf.Any any = 7;
          google.protobuf.BoolValue flag = 8;
          map<string, google.protobuf.Timestamp> times = 9;
          optional google.protobuf.NullValue nothing = 10;
          Payment payment = 11;
        }
        message Payment {
          enum Method { CARD = 0; INVOICE = 1; }
          int64 id = 1; Method method = 2; bool refunded = 3; string note = 4; repeated int32 parts = 5; map<int32, bool> seen = 6;
          optional int32 tip = 7;
          oneof payer { string name = 8; }
        }
        """);

    [Theory]
    [InlineData("time", "'1970-01-01T00:00:09.120Z'", "{'seconds':9,'nanos':120000000}")]
    [InlineData("time", "'1969-12-31T23:59:59.000000001Z'", "{'seconds':-1,'nanos':1}")]
    [InlineData("time", "'1970-01-01T00:00:00Z'", "{}")]
    [InlineData("took", "'-0.000500s'", "{'nanos':-500000}")]
    [InlineData("took", "'3s'", "{'seconds':3}")]
    [InlineData("mask", "'id,payer.firstName'", "{'paths':['id','payer.first_name']}")]
    [InlineData("mask", "''", "{}")]
    [InlineData("data", "{'a':false,'b':null}", "{'fields':{'a':{'bool_value':false},'b':{'null_value':'NULL_VALUE'}}}")]
    [InlineData("data", "{'fields':1.5}", "{'fields':{'fields':{'number_value':1.5}}}")]
    [InlineData("data", "{}", "{}")]
    [InlineData("any_value", "null", "{'null_value':'NULL_VALUE'}")]
    [InlineData("any_value", "{}", "{'struct_value':{}}")]
    [InlineData("any_value", "['a',[]]", "{'list_value':{'values':[{'string_value':'a'},{'list_value':{}}]}}")]
    [InlineData("list", "[0]", "{'values':[{'number_value':0}]}")]
    [InlineData("any", "{'@type':'x/Payment','id':7}", "{'type_url':'x/Payment','value':'CAc='}")]
    [InlineData("any", "{'@type':'x/google.protobuf.Duration','value':'7s'}", "{'type_url':'x/google.protobuf.Duration','value':'CAc='}")]
    [InlineData("any", "{'@type':'x/google.protobuf.Empty'}", "{'type_url':'x/google.protobuf.Empty'}")]
    [InlineData("flag", "false", "{}")]
    [InlineData("times", "{'a':'1970-01-01T00:00:01Z'}", "{'a':{'seconds':1}}")]
    [InlineData("nothing", "null", "'NULL_VALUE'")]
    public void WellKnownType_InEitherForm_HasTheSameBytes(string field, string standard, string fields)
    {
        byte[] payload = Encode($"{{'{field}':{standard}}}");

        Encode($"{{'{field}':{fields}}}").ShouldBe(payload);
        Decode(payload, JsonForm.None).ShouldBe($"{{'{field}':{fields}}}");
        Decode(payload, JsonForm.WellKnownTypes).ShouldBe($"{{'{field}':{standard}}}");
    }

    [Theory]
    [InlineData("{'time':{'seconds':999999999999}}")]
    [InlineData("{'took':{'seconds':1,'nanos':-1}}")]
    [InlineData("{'mask':{'paths':['camelCase']}}")]
    [InlineData("{'any_value':{'number_value':'NaN'}}")]
    [InlineData("{'any_value':{'struct_value':{'fields':{'bool_value':{'bool_value':true}}}}}")]
    [InlineData("{'any':{'type_url':'x/Unknown','value':'CAc='}}")]
    [InlineData("{'any':{'type_url':'x/Payment','value':'CA=='}}")]
    public void WellKnownType_ThatStandardJsonCannotExpress_KeepsItsFields(string json) =>
        Decode(Encode(json), JsonForm.WellKnownTypes).ShouldBe(json);

    [Fact]
    public void Defaults_OfFieldsWithoutPresence_AreWritten() => Decode(Encode("{'payment':{}}"), JsonForm.Standard)
        .ShouldBe("{'times':{},'payment':{'id':0,'method':'CARD','refunded':false,'note':'','parts':[],'seen':{}}}");

    [Theory]
    [InlineData("{'any':{'@type':'x/Unknown'}}", "$.any.@type: expected the URL of a message type")]
    [InlineData("{'any':{'@type':'x/Payment','no':1}}", "$.any.no: Payment has no such field")]
    [InlineData("{'any':{'@type':'x/google.protobuf.Duration'}}", "$.any: expected only")]
    [InlineData("{'data':[1]}", "$.data: expected an object")]
    [InlineData("{'data':{'a':1e999}}", "a number in a google.protobuf.Value")]
    public void Encode_OfAnInvalidValue_NamesTheProblem(string json, string expected)
    {
        Event.TryEncode(BytesOf(json), null, out _, out string? problem).ShouldBeFalse();
        problem.ShouldStartWith(expected);
    }

    [Fact]
    public void StandardJson_OfMutatedValues_SurvivesARoundTrip() => Fuzz.Run(output, quickInputs: 3_000, random =>
    {
        const string json = "{'time':'2026-01-31T12:00:00.5Z','took':'-1.5s','mask':'a.bC','data':{'fields':{'a':[1,null,{}]}},"
            + "'any_value':{'a':'b'},'any':{'@type':'x/Event','flag':true,'list':[[]]},'payment':{'id':1}}";
        string[] fragments = ["null", "[]", "{}", "''", "-", "0", "'fields':", "{'bool_value':true}", "{'values':[]}", "_", ","];
        if (Event.TryEncode(BytesOf(random.Mutate(json, fragments)), null, out byte[]? payload, out _))
        {
            Event.TryDecode(payload, JsonForm.Standard, out ReadOnlyMemory<byte> standard, out string? problem).ShouldBeTrue(problem);
            Event.TryEncode(standard, null, out byte[]? again, out problem).ShouldBeTrue(problem);
            again.ShouldBe(payload);
        }
    });

    private static byte[] BytesOf(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static byte[] Encode(string json)
    {
        Event.TryEncode(BytesOf(json), null, out byte[]? payload, out string? problem).ShouldBeTrue(problem);
        return payload;
    }

    private static string Decode(byte[] payload, JsonForm form)
    {
        Event.TryDecode(payload, form, out ReadOnlyMemory<byte> json, out string? problem).ShouldBeTrue(problem);
        return Encoding.UTF8.GetString(json.Span).Replace('"', '\'');
    }
}
