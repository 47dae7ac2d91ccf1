using static Walrus.Schemas.Tests.Examples;

namespace Walrus.Schemas.Tests;

public sealed class BudgetTests
{
    /// <summary>In each schema, <c>@</c> stands for a long name, and <c>*</c> for many items in which <c>%</c> is a number.</summary>
    [Theory]
    [InlineData(SchemaType.Json, "{'allOf':[*]}", 0, "{}", 150_000)]
    [InlineData(SchemaType.Json, "{'$id':'https://a.example/@/','allOf':[*]}", 60_000, "{'$id':'%'}", 10_000)]
    [InlineData(SchemaType.Json, "{'$id':'https://a.example/@/','allOf':[*]}", 60_000, "{'$anchor':'a%'}", 10_000)]
    [InlineData(SchemaType.Json, "{'dependencies':{'@':[*]}}", 200_000, "'%'", 30_000)]
    [InlineData(SchemaType.Avro, "{'type':'fixed','size':1,'name':'@.F','aliases':[*]}", 500, "'a'", 120_000)]
    [InlineData(SchemaType.Avro, "{'type':'fixed','size':1,'name':'@.F','aliases':[*]}", 200_000, "'a'", 60_000)]
    public void Parse_TextThatMultipliesInMemory_IsRejectedWithinTheBudget(SchemaType type, string shape, int name, string item, int count)
    {
        SchemaSource source = Source(type, shape.Replace("@", new string('n', name)).Replace("*", Many(item, count)));
        long before = GC.GetAllocatedBytesForCurrentThread();

        SchemaParser.TryParse(source, normalizes: false, out _, out _).ShouldBeFalse();

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(3L * SchemaBudget.DefaultBytes);
    }

    [Theory]
    [InlineData(SchemaType.Json, "{'enum':[*]}", "%", 80_000)]
    [InlineData(SchemaType.Json, "{'oneOf':[*]}", "{'const':%}", 600)]
    [InlineData(SchemaType.Json, "{'properties':{*}}", "'p%':{'type':'string'}", 18_000)]
    [InlineData(SchemaType.Avro, "{'type':'record','name':'R','fields':[*]}", "{'name':'f%','type':'int'}", 16_000)]
    public void Check_WideSchemaOfAnOrdinaryShape_FitsTheBudget(SchemaType type, string shape, string item, int count)
    {
        Schema schema = Parse(type, shape.Replace("*", Many(item, count)));

        schema.ShouldRead(schema, null);
    }

    [Fact]
    public void Check_PatternOfManyDifferentLetters_TakesLittleMemory()
    {
        string pattern = string.Concat(Enumerable.Range(0x4E00, 500).Select(static code => (char)code));
        Schema schema = Parse(SchemaType.Json, $"{{'properties':{{'a':{{}}}},'patternProperties':{{'{pattern}':false}}}}");
        long before = GC.GetAllocatedBytesForCurrentThread();

        schema.ShouldRead(schema, null);

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(8 * 1024 * 1024);
    }

    [Theory]
    [InlineData("{'$ref':'>'}")]
    [InlineData("{'anyOf':[{'$ref':'>'}],'unevaluatedProperties':false}")]
    [InlineData("{'properties':{'a':{'$ref':'>'}}}")]
    [InlineData("{'not':{'$ref':'>'}}")]
    public void Check_LongChainOfRefsOnASmallStack_IsRejected(string link)
    {
        IEnumerable<string> links = Enumerable.Range(0, 1_500).Select(n => $"'{n}':{link.Replace(">", $"#/$defs/{n + 1}")}");
        Schema schema = Parse(SchemaType.Json, $"{{'$ref':'#/$defs/0','$defs':{{{string.Join(',', links)},'1500':{{}}}}}}");
        IReadOnlyList<string> problems = [];
        Thread thread = new(() => problems = schema.FindProblemsReading(schema, new SchemaBudget()), maxStackSize: 256 * 1024);

        thread.Start();
        thread.Join();

        problems.ShouldHaveSingleItem().ShouldContain("cannot be checked");
    }

    [Fact]
    public void Parse_LongChainOfReferences_IsRejected()
    {
        SchemaSource source = Enumerable.Range(0, 100_000)
            .Aggregate(Source(SchemaType.Json, "{}"), static (inner, _) => new SchemaSource(SchemaType.Json, "{}", [new("inner", inner)]));

        SchemaParser.TryParse(source, normalizes: false, SchemaBudget.ForStoredSchema(), out _, out string? problem).ShouldBeFalse();
        problem!.ShouldContain($"{SchemaLimits.DepthMax} levels");
    }

    [Fact]
    public void Cache_AboveItsLimit_DropsTheLeastRecentlyUsedSchema()
    {
        SchemaSource source = Source(SchemaType.Json, $"{{'title':'{new string('t', 25_000)}'}}");
        SchemaCache<int> cache = new(bytesMax: 1_000_000);
        cache.Add(1, source);
        cache.Add(2, source);
        cache.Find(1).ShouldNotBeNull();

        cache.Add(3, source);

        Enumerable.Range(1, 3).Where(key => cache.Find(key) is not null).ShouldBe([1, 3]);
    }

    private static string Many(string item, int count) =>
        string.Join(',', Enumerable.Range(0, count).Select(n => item.Replace("%", $"{n}")));
}
