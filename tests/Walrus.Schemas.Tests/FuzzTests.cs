using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using static Walrus.Schemas.Tests.Examples;

namespace Walrus.Schemas.Tests;

public sealed class FuzzTests(ITestOutputHelper output)
{
    private static readonly string[] Fragments =
    [
        "null", "[]", "{}", "''", "-1", "9", "1e999", "'", ",", ":", "{", "}", "[", "]", "/*", "//", ".", "..", "#", "/", "%", "~", "@",
        "\\ud800", "\\u0000", "\\\\", "ä", "😀", "(", ")", "(?=", "*", "{99999}", "{},", "'a',", "{'not':", "'namespace':'a',", "file:",
    ];

    [Fact]
    public void AvroParser_RandomSchema_IsRejectedOrStable() => Fuzz.Run(output, 2_000, static random =>
    {
        if (CheckParser(random, SchemaType.Avro, () => new RandomSchemas(random).Avro(random.Next(6))) is { } schema)
        {
            Parse(new SchemaSource(SchemaType.Avro, schema.Resolve()!)).Identity.ShouldBe(schema.Identity, schema.Text);
        }
    });

    [Fact]
    public void JsonSchemaParser_RandomSchema_IsRejectedOrStable() => Fuzz.Run(output, 1_000, static random =>
        CheckParser(random, SchemaType.Json, () => new RandomSchemas(random).Json(random.Next(4))));

    [Fact]
    public void Pattern_RandomExpression_MatchesLikeRegex() => Fuzz.Run(output, 2_000, static random =>
    {
        string pattern = new RandomSchemas(random).Pattern(3);
        string name = random.GetString("ab-", random.Next(6));
        Schema reader = Parse(SchemaType.Json, $"{{'patternProperties':{{{JsonSerializer.Serialize(pattern)}:false}}}}");
        Schema writer = Parse(SchemaType.Json, $"{{'properties':{{'{name}':{{}}}},'additionalProperties':false}}");

        bool hasProblems = reader.FindProblemsReading(writer, new SchemaBudget()).Count > 0;

        hasProblems.ShouldBe(Regex.IsMatch(name, pattern, RegexOptions.None, Regex.InfiniteMatchTimeout), $"{pattern} in '{name}'");
    });

    [Fact]
    public void AvroDecoder_RandomPayload_GivesValidJsonOrAProblem() => Fuzz.Run(output, 2_000, static random =>
    {
        if (TryParse(SchemaType.Avro, new RandomSchemas(random).Avro(random.Next(4)), normalizes: false) is { } schema)
        {
            CheckDecoder(schema, random.Mutate(random.GetItems<byte>([0, 0, 1, 2, 2, 4], random.Next(random.Pick(4, 40)))));
        }
    });

    [Fact]
    public void JsonDecoder_MutatedPayload_GivesValidJsonOrAProblem() => Fuzz.Run(output, 2_000, static random =>
    {
        byte[] payload = Encoding.UTF8.GetBytes(random.Mutate(new RandomSchemas(random).Json(3), Fragments).Replace('\'', '"'));
        CheckDecoder(Parse(SchemaType.Json, "{}"), random.Pick(payload, random.Mutate(payload)));
    });

    private static Schema? CheckParser(Random random, SchemaType type, Func<string> generate)
    {
        bool normalizes = random.Next(2) == 0;
        string original = random.Next(10) == 0 ? Of(type) : generate();
        if (TryParse(type, random.Pick(original, random.Mutate(original, Fragments)), normalizes) is not { } schema)
        {
            return null;
        }

        Schema again = TryParse(type, schema.Text, normalizes).ShouldNotBeNull(schema.Text);
        (again.Text, again.Identity).ShouldBe((schema.Text, schema.Identity));
        again.FindProblemsReading(schema, new SchemaBudget())
            .Where(static problem => !problem.Contains("cannot be checked")).ShouldBeEmpty(schema.Text);
        _ = TryParse(type, random.Pick(original, generate()), normalizes)?.FindProblemsReading(schema, new SchemaBudget());
        return schema;
    }

    private static void CheckDecoder(Schema schema, byte[] payload)
    {
        if (!schema.TryDecode(payload, out ReadOnlyMemory<byte> json, out string? problem))
        {
            problem.ShouldNotBeEmpty();
            return;
        }

        Utf8JsonReader reader = new(json.Span, new JsonReaderOptions { MaxDepth = SchemaLimits.DepthMax + 1 });
        reader.Read().ShouldBeTrue();
        reader.Skip();
        reader.BytesConsumed.ShouldBe(json.Length);
    }

    private static Schema? TryParse(SchemaType type, string text, bool normalizes)
    {
        string referenced = type == SchemaType.Json ? Json : Avro.Replace("shop.", "base.").Replace("other.", "base.");
        SchemaSource source = new(type, text.Replace('\'', '"'), [new("other", Source(type, referenced))]);
        return SchemaParser.TryParse(source, normalizes, out Schema? schema, out _) ? schema : null;
    }
}
