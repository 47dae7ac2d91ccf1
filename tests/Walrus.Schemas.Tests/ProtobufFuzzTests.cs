using System.Text.Json;
using static Walrus.Schemas.Tests.ProtobufSamples;

namespace Walrus.Schemas.Tests;

public sealed class ProtobufFuzzTests(ITestOutputHelper output)
{
    private static readonly string[] Texts = [Proto2, Edition, AllTypes, Rules, Examples.Protobuf];

    private static readonly string[] Fragments =
    [
        "{", "}", "[", "]", "<", ">", "(", ")", ";", ",", ":", "=", ".", "-", "/", "/*", "//", "'", "\"", "\\", "\\ud800", "\\777", "😀",
        " ", "0", "1", "-1", "536870911", "2147483647", "1e999", "nan", "max", "M", ".M", "_", "optional ", "repeated ", "group ", "map",
        "message M {", "next {", ".next", "bytes", "string",
    ];

    private static readonly string[] Statements =
    [
        "option map_entry = true;", "option message_set_wire_format = true;", "option (confluent.message_meta).tags = '';",
        "import 'default';", "message r {}", "message M {}", "enum Z { Y = 0; }", "oneof empty {}", "map<string, M> z = 9;",
        "repeated ZEntry y = 8;", "message ZEntry { option map_entry = true; string key = 1; M value = 2; }", "reserved 40 to max;",
        "optional group Z = 7 {}", "extend M { optional group W = 12 {} }", "M r = 13;", "option features.enum_type = OPEN;",
    ];

    [Fact]
    public void ProtobufParser_MutatedTextOrDescriptor_IsRejectedOrStable()
    {
        Schema[] originals = [.. Texts.Select(Proto)];
        byte[][] descriptors = [.. originals.Select(static schema => Convert.FromBase64String(schema.Serialize()!))];
        Fuzz.Run(output, 600, random =>
        {
            int sample = random.Next(Texts.Length);
            bool normalizes = random.Next(2) == 0;
            string input = random.Next(5) switch
            {
                0 => Convert.ToBase64String(random.Mutate(descriptors[sample])),
                1 => Convert.ToBase64String(Overwrite(random, descriptors[sample])),
                2 => AddStatements(random, Texts[sample]),
                _ => random.Mutate(Texts[sample], Fragments),
            };
            if (!SchemaParser.TryParse(SourceOf(input), normalizes, out Schema? schema, out _))
            {
                return;
            }

            Schema again = Examples.Parse(SourceOf(schema.Text), normalizes);
            again.Text.ShouldBe(schema.Text, input);
            _ = schema.FindLegacyIdentity();
            _ = schema.FindProblemsReading(originals[sample], new SchemaBudget());
            CheckDecoder(schema, [0, .. Message(random, depth: 2)]);
            if (schema.Defect is null)
            {
                again.ShouldRead(schema, null);
                again.Serialize().ShouldBe(schema.Serialize(), input);
                Proto(schema.Serialize()!).ShouldRead(schema, null);
            }
        });
    }

    [Fact]
    public void ProtobufDecoder_RandomPayload_GivesValidJsonOrAProblem()
    {
        Schema[] schemas = [.. Texts.Select(Proto)];
        Schema allTypes = Proto(AllTypes);
        Fuzz.Run(output, 2_000, random =>
        {
            byte[] payload = [0, .. Message(random, random.Next(6))];
            CheckDecoder(allTypes, payload).ShouldBeNull();
            CheckDecoder(random.Pick(allTypes, random.Pick(schemas)), random.Mutate(payload));
        });
    }

    /// <summary>Keeps the length, so that the enclosing messages stay intact.</summary>
    private static byte[] Overwrite(Random random, byte[] original)
    {
        byte[] bytes = [.. original];
        for (int count = random.Next(1, 3); count > 0; count--)
        {
            bytes[random.Next(bytes.Length)] = (byte)random.Next(random.Pick(20, 256));
        }

        return bytes;
    }

    private static string AddStatements(Random random, string text)
    {
        for (int count = random.Next(1, 4); count > 0; count--)
        {
            text = text.Insert(text.IndexOf(';', random.Next(text.Length)) + 1, random.Pick(Statements));
        }

        return text;
    }

    /// <summary>Generates a valid message of <see cref="AllTypes"/>.</summary>
    private static byte[] Message(Random random, int depth)
    {
        return depth == 0 ? [] : [.. Enumerable.Range(0, random.Next(6)).SelectMany(_ => Field(random.Next(1, 13)))];

        byte[] Field(int number) => number switch
        {
            1 or 2 => Embed(number, Message(random, depth - 1)),
            3 => Embed(number, [.. Embed(2, Message(random, depth - 1)), .. Embed(1, Bytes(2, below: 128))]),
            4 => Embed(number, [0x08, 1, 0x11, .. Bytes(8)]),
            5 or 7 => Embed(number, Bytes(random.Next(9), below: 128)),
            6 or 8 => Embed(number, Bytes(4 * random.Next(3))),
            9 or 11 => [(byte)(number << 3), (byte)random.Next(3)],
            10 => [0x51, .. Bytes(8)],
            _ => [0x63, .. Message(random, depth - 1), 0x64], // An unknown group.
        };

        byte[] Bytes(int count, int below = 256) => [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next(below))];
    }

    private static string? CheckDecoder(Schema schema, byte[] payload)
    {
        if (schema.TryDecode(payload, out ReadOnlyMemory<byte> json, out string? problem))
        {
            JsonElement.Parse(json.Span, new JsonDocumentOptions { MaxDepth = SchemaLimits.DepthMax + 1 })
                .ValueKind.ShouldBe(JsonValueKind.Object);
        }

        return problem;
    }
}
