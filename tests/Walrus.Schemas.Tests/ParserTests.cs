using static Walrus.Schemas.Tests.Examples;

namespace Walrus.Schemas.Tests;

public sealed class ParserTests
{
    private static readonly string[] Fragments =
        ["", "null", "[]", "{}", "''", "-1", "1e999", "true", "\"", ",", "\\ud800", "{", "}", ";", "/*", "//", ".", "'shop.Order'", "#",
            "\0"];

    [Fact]
    public void Avro_AnySpellingOfNames_HasOneCanonicalText() =>
        Parse(SchemaType.Avro,
            "\uFEFF{'fields':[ /* c */ {'default':null,'type':[{'type':'null'},'a.R'],'name':'f'}],\r\n'name':'a.R','type':'record'}")
            .Text.Replace('"', '\'')
            .ShouldBe("{'type':'record','name':'R','namespace':'a','fields':[{'name':'f','type':['null','R'],'default':null}]}");

    [Theory]
    [InlineData(SchemaType.Avro, "{'type':'int','a':1,'b':2}", "{'b':2,'a':1,'type':'int'}")]
    [InlineData(SchemaType.Json, "{'title':'t','type':'null'}", "{'type':'null','title':'t'}")]
    [InlineData(
        SchemaType.Protobuf, "message M { repeated M a = 1; repeated M b = 2; }", "message M { repeated M b = 2; repeated .M a = 1; }")]
    public void Text_InAnotherOrder_IsEqualOnlyIfNormalized(SchemaType type, string one, string other)
    {
        Parse(type, one).Text.ShouldNotBe(Parse(type, other).Text);
        Parse(Source(type, one), normalizes: true).Text.ShouldBe(Parse(Source(type, other), normalizes: true).Text);
    }

    [Theory]
    [InlineData(Protobuf, "(confluent.field_meta) = { doc: \"the \\\"name\\\"\" tags: \"PII\" }")]
    [InlineData("""
        message M {
          optional string s = 1 [default = "a\n\"b"]; optional bytes b = 2 [default = "\001x"]; optional double d = 3 [default = -inf];
          repeated group G = 4 { required int32 x = 5; } extensions 10 to 20; repeated int32 p = 6 [packed = true];
        }
        extend M { optional int32 e = 10; }
        """, "repeated group G = 4 {")]
    [InlineData(
        "edition = \"2023\"; message M { int32 a = 1 [features.field_presence = IMPLICIT]; }", "features.field_presence = IMPLICIT")]
    public void Protobuf_TextAndDescriptor_AreTheSameSchema(string text, string kept)
    {
        Schema schema = Parse(SchemaType.Protobuf, text);

        schema.Text.ShouldContain(kept);
        Parse(SchemaType.Protobuf, schema.Serialize()!).Text.ShouldBe(schema.Text);
        Parse(SchemaType.Protobuf, schema.Text).Serialize().ShouldBe(schema.Serialize());
    }

    [Theory]
    [InlineData(SchemaType.Avro, " ", "empty")]
    [InlineData(SchemaType.Avro, "{'type':'record'", "not valid JSON")]
    [InlineData(SchemaType.Avro, "'Missing'", "'Missing' is not defined")]
    [InlineData(SchemaType.Avro, "['int','int']", "int twice")]
    [InlineData(SchemaType.Avro, "{'type':'record','name':'R','fields':[{'name':'a-b','type':'int'}]}", "invalid name 'a-b'")]
    [InlineData(SchemaType.Json, "{'properties':{'a':{'type':'text'}}}", "#/properties/a: \"type\" must be")]
    [InlineData(SchemaType.Json, "{'$ref':'http://127.0.0.1:1/schema'}", "does not resolve")]
    [InlineData(SchemaType.Json, "{'$ref':'file:///etc/hostname'}", "does not resolve")]
    [InlineData(SchemaType.Protobuf, "message M {\n optional Missing a = 1; }", "line 2")]
    [InlineData(SchemaType.Protobuf, "message M { optional int32 a = 1; optional int32 b = 1; }", "line 1")]
    [InlineData(SchemaType.Protobuf, "AAAA", "descriptor")]
    public void Parse_MalformedSchema_NamesTheCause(SchemaType type, string text, string cause) => Problem(type, text).ShouldContain(cause);

    [Fact]
    public void Protobuf_ImportOfAFileOnDisk_IsNotResolved()
    {
        string name = $"{Guid.NewGuid():N}.proto";
        File.WriteAllText(name, "message F {}");
        try
        {
            Problem(SchemaType.Protobuf, $"import \"{name}\"; message M {{ optional F f = 1; }}").ShouldContain(name);
            Problem(SchemaType.Protobuf, $"import \"{Path.GetFullPath(name)}\"; message M {{ optional F f = 1; }}").ShouldNotBeEmpty();
        }
        finally
        {
            File.Delete(name);
        }
    }

    [Theory]
    [InlineData(SchemaType.Avro, "[")]
    [InlineData(SchemaType.Json, "{'not':")]
    [InlineData(SchemaType.Protobuf, "message M{/*}*/")]
    [InlineData(SchemaType.Protobuf, "message M{reserved \"}\\\\\";")]
    public void Parse_DeeplyNestedText_IsRejected(SchemaType type, string level) =>
        Problem(type, string.Concat(Enumerable.Repeat(level, SchemaLimits.BytesMax / level.Length)))
            .ShouldContain($"{SchemaLimits.DepthMax}");

    [Fact]
    public void Parse_LargeReferences_AreRejectedUnlessTheSchemaIsStored()
    {
        string large = $"{{'title':'{new string('x', 500_000)}'}}";
        SchemaSource source = Source(SchemaType.Json, "{}", [.. Enumerable.Range(0, 9).Select(n => ($"part{n}", large))]);

        SchemaParser.TryParse(source, normalizes: false, out _, out string? problem).ShouldBeFalse();
        problem!.ShouldContain($"{SchemaBudget.DefaultBytes} bytes");
        SchemaParser.TryParse(source, normalizes: false, SchemaBudget.ForStoredSchema(), out _, out _).ShouldBeTrue();
    }

    [Theory]
    [InlineData("'int'", "'1'")]
    [InlineData("'string'", "null")]
    [InlineData("['null','long']", "'null'")]
    [InlineData("{'type':'array','items':'int'}", "{}")]
    [InlineData("{'type':'enum','name':'E','symbols':['A']}", "'B'")]
    public void Avro_WrongDefaultOfAField_IsADefectOnlyWhenNormalized(string type, string value)
    {
        SchemaSource source =
            Source(SchemaType.Avro, $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type},'default':{value}}}]}}");

        Parse(source).Defect.ShouldBeNull();
        Parse(source, normalizes: true).Defect!.ShouldContain("R.f");
        Parse(source).TryEncode("{}"u8.ToArray(), null, out _, out string? problem).ShouldBeFalse();
        problem.ShouldStartWith("$.f: the field is missing, and its default is invalid");
    }

    [Fact]
    public void Avro_WrongDefaultOfAnEnum_IsADefect() =>
        Parse(SchemaType.Avro, "{'type':'enum','name':'E','symbols':['A'],'default':'B'}").Defect!.ShouldContain("default of E");

    [Theory]
    [InlineData("customer")]
    [InlineData("shop.Customer")]
    [InlineData("protos/shop/customer.proto")]
    public void Protobuf_ReferenceWithAnotherNameThanItsImport_IsUsed(string name)
    {
        SchemaSource city = Source(SchemaType.Protobuf, "message City { optional int32 zip = 1; }");
        SchemaSource customer =
            new(SchemaType.Protobuf, "import 'city.proto'; message Customer { optional City city = 1; }", [new("town", city)]);

        Schema schema = Parse(
            new(SchemaType.Protobuf, "import 'customer.proto'; message Order { optional Customer by = 1; }", [new(name, customer)]));

        schema.Defect.ShouldBeNull();
        schema.Decode("00 0A04 0A02 0807").ShouldBe("{'by':{'city':{'zip':7}}}");
        Parse(new(SchemaType.Protobuf, schema.Serialize()!, [new(name, customer)])).Text.ShouldBe(schema.Text);
    }

    [Fact]
    public void Protobuf_ImportThatNoReferenceSatisfies_IsNamedInTheError()
    {
        SchemaSource source = Source(SchemaType.Protobuf, "import 'b.proto'; message M { optional B b = 1; }", ("a", "message A {}"));

        SchemaParser.TryParse(source, normalizes: false, out _, out string? problem).ShouldBeFalse();
        problem.ShouldContain("the import 'b.proto' is not found");
        SchemaParser.TryParse(Source(SchemaType.Protobuf, "import 'b.proto';"), normalizes: false, out _, out problem).ShouldBeFalse();
        problem.ShouldContain("the import 'b.proto' is not found");
    }

    [Theory]
    [InlineData(SchemaType.Avro, 3_000)]
    [InlineData(SchemaType.Json, 3_000)]
    [InlineData(SchemaType.Protobuf, 100)]
    public void Parse_MutatedText_IsRejectedOrStableAndCompatibleWithItself(SchemaType type, int rounds)
    {
        Random random = new(51);
        string text = Of(type);
        int accepted = 0;
        for (int round = 0; round < rounds; round++)
        {
            int start = random.Next(text.Length);
            string mutated =
                text[..start] + Fragments[random.Next(Fragments.Length)] + text[Math.Min(text.Length, start + random.Next(6))..];
            if (SchemaParser.TryParse(Source(type, mutated), normalizes: round % 2 == 0, out Schema? schema, out _))
            {
                accepted++;
                Schema again = Parse(new SchemaSource(type, schema.Text), normalizes: round % 2 == 0);
                again.Text.ShouldBe(schema.Text, mutated);
                again.FindProblemsReading(schema, new SchemaBudget()).Where(static problem => !problem.Contains("cannot be checked"))
                    .ShouldBeEmpty(mutated);
            }
        }

        accepted.ShouldBeInRange(1, rounds - 1);
    }

    [Fact]
    public void Protobuf_MutatedDescriptor_IsRejectedOrStable()
    {
        Random random = new(51);
        byte[] descriptor = Convert.FromBase64String(Parse(SchemaType.Protobuf, """
            syntax = "proto3"; package p; enum E { A = 0; }
            message M { map<string, M> m = 1; oneof o { E e = 2; } optional int32 i = 3; reserved 9; }
            """).Serialize()!);
        for (int round = 0; round < 2_000; round++)
        {
            byte[] mutated = [.. descriptor];
            mutated[random.Next(mutated.Length)] = (byte)random.Next(round % 2 == 0 ? 20 : 256);
            if (SchemaParser.TryParse(
                new(SchemaType.Protobuf, Convert.ToBase64String(mutated)), normalizes: false, out Schema? schema, out _))
            {
                Parse(SchemaType.Protobuf, schema.Text).ShouldRead(schema, null);
            }
        }
    }

    private static string Problem(SchemaType type, string text)
    {
        SchemaParser.TryParse(Source(type, text), normalizes: false, out _, out string? problem).ShouldBeFalse();
        return problem!;
    }
}
