using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Walrus.Kafka.Patterns;

namespace Walrus.Kafka.Tests;

public sealed class KafkaRegexTests(ITestOutputHelper output)
{
    private const int ClusterTopicsMax = 100_000;

    private static readonly string[] Tokens =
    [
        .. @"a b A 1 _ - . * + ? | ( ) (?: (?i) (?-i: (?x) (?P<n> (?# [ [^ ] -[ [:alpha:] [: :] ^ $ \ \Q \E \b \B \d \W \p \pL".Split(' '),
        .. @"\P{^Lu} \x \x41 \x{ \u \0 \12 { } , {2} {0,} {1,3} {999} {99999999999} # é 😀".Split(' '), " ", "\n", "\uD800",
    ];

    [Theory]
    [InlineData(@"\Qorders.eu\E", "orders.eu", "orders-eu")]
    [InlineData(@"\Qa\E\\E\Q*\E+", @"a\E**", @"a\E")]
    [InlineData(@"\Qa|b", "a|b", "a")]
    [InlineData(@"^orders\.\w+", "orders.eu_1", "my.orders.eu")]
    [InlineData("[[:digit:][:upper:]]+", "A1", "a1")]
    [InlineData("[[:^alpha:]]", "1", "a")]
    [InlineData(@"(?P<region>eu|us)\_\pL\p{Nd}", "eu_é1", "eu_11")]
    [InlineData(@"\p{Han}\x{1F600}.", "字😀😀", "a😀😀")]
    [InlineData("a(?i)b|c", "C", "AB")]
    [InlineData("(?i)[^a]", "b", "A")]
    [InlineData("(?U)a+?b{,2}", "aab{,2}", "aab")]
    [InlineData("[]a-]+", "]-a", "b")]
    [InlineData(@"\101\x42\u0043\cI", "ABC\t", "abc")]
    [InlineData("[a-z-[aeiou]]+", "xyz", "abc")]
    [InlineData(@"(?xn) (?'a'a) (?#note) b \Z # rest", "ab", "a b")]
    public void Pattern_Valid_MatchesWholeNames(string pattern, string match, string other) =>
        Filter(pattern, match, other).ShouldBe([match]);

    [Theory]
    [InlineData("*")]
    [InlineData("a{2,1}")]
    [InlineData("[b-a]")]
    [InlineData("[a")]
    [InlineData(@"a\")]
    [InlineData(@"(a)\1")]
    [InlineData("(?!a).*")]
    [InlineData("(?<=a)b>")]
    [InlineData("[[:nothing:]]")]
    [InlineData("(((){999}){999}){999}")]
    public void Pattern_Invalid_IsRejectedWithAnOffset(string pattern)
    {
        KafkaRegex.TryCompile(pattern, out string? error).ShouldBeNull();
        error.ShouldNotBeNull().ShouldContain("at offset");
    }

    [Fact]
    public void Pattern_DeeplyNested_IsRejected()
    {
        KafkaRegex.TryCompile(new string('(', 2_000) + new string(')', 2_000), out string? error).ShouldBeNull();
        error.ShouldNotBeNull().ShouldContain("nested");
    }

    [Fact]
    public void Pattern_OfManyDifferentLetters_TakesLittleMemory()
    {
        string letters = string.Concat(Enumerable.Range(0x4E00, KafkaRegex.LengthMax).Select(static c => (char)c));
        long before = GC.GetAllocatedBytesForCurrentThread();

        Filter(letters, letters, "orders").ShouldBe([letters]);

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(8 << 20);
    }

    [Fact]
    public void Filter_OfTheMostTopics_FitsTheBudget()
    {
        string pattern = string.Join('|', Enumerable.Range(0, 100).Select(static team => $@".*\.team-{team}\..*"));

        Filter(pattern, [.. Enumerable.Range(0, ClusterTopicsMax).Select(static n => $"production.team-{n % 200}.events-{n}")])
            .ShouldNotBeNull().Count.ShouldBe(ClusterTopicsMax / 2);
    }

    [Fact]
    public void Filter_AboveTheBudget_ReturnsNoPartialResult() =>
        KafkaRegex.TryCompile(".*a.{200}", out _)!
            .Filter([new string('a', 201), new Random(1).GetString("ab", 30_000)], static name => name, new MatchBudget(1_000_000))
            .ShouldBeNull();

    /// <summary>With <c>WALRUS_FUZZ_MINUTES</c>, it tries further seeds for that long, and limits the time for each.</summary>
    [Fact]
    public void Patterns_Generated_AgreeWithDotNetAndNeverThrow()
    {
        double minutes = double.Parse(Environment.GetEnvironmentVariable("WALRUS_FUZZ_MINUTES") ?? "0", CultureInfo.InvariantCulture);
        int seed = 0;
        for (Stopwatch run = Stopwatch.StartNew(); seed < 2_000 || run.Elapsed.TotalMinutes < minutes; seed++)
        {
            Random random = new(seed);
            string[] names = [.. Enumerable.Range(0, 20).Select(_ => random.GetString("abA1-", random.Next(5)))];
            string valid = Generate(random, depth: 3);
            Regex reference = new($@"\A(?:{valid})\z", RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);
            Filter(valid, names).ShouldBe(names.Where(name => reference.IsMatch(name)), $"seed {seed}: {valid}");

            string tokens = string.Concat(random.GetItems(Tokens, random.Next(1, 10)));
            string damaged = valid.Insert(random.Next(valid.Length), string.Concat(Enumerable.Repeat(tokens, seed % 50 == 0 ? 150 : 1)));
            (long bytes, TimeSpan cpu) = (GC.GetAllocatedBytesForCurrentThread(), Environment.CpuUsage.TotalTime);
            Should.NotThrow(() => Filter(damaged, [.. names, tokens, new string('a', 249)]), $"seed {seed}: {damaged}");
            (GC.GetAllocatedBytesForCurrentThread() - bytes).ShouldBeLessThan(256 << 20, $"seed {seed}");
            (minutes == 0 || Environment.CpuUsage.TotalTime - cpu < TimeSpan.FromSeconds(2)).ShouldBeTrue($"seed {seed} is slow");
        }

        output.WriteLine($"{seed} seeds");
    }

    private static List<string>? Filter(string pattern, params string[] names) =>
        KafkaRegex.TryCompile(pattern, out _)?.Filter(names, static name => name, new MatchBudget());

    private static string Generate(Random random, int depth) => random.Next(depth == 0 ? 1 : 6) switch
    {
        0 => random.GetItems(["a", "b", "A", ".", "-", @"\d", @"\w", @"\W", "[a-b]", "[^a1]", "^", "$", @"\b"], 1)[0],
        1 => $"({Generate(random, depth - 1)}|{Generate(random, depth - 1)})",
        2 => $"({Generate(random, depth - 1)}){random.GetItems(["*", "+", "?", "{2}", "{1,3}", "{2,}"], 1)[0]}",
        3 => $"(?i:{Generate(random, depth - 1)})",
        _ => Generate(random, depth - 1) + Generate(random, depth - 1),
    };
}
