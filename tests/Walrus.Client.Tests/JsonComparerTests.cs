using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Walrus.Client.Tests;

public sealed class JsonComparerTests
{
    private readonly JsonValues _values = new();

    [Fact]
    public async Task Member_WithAComparerInItsInitializer_KeepsIt()
    {
        Request sent = new() { Headers = { ["Accept"] = "a" }, Tags = { "Urgent" }, Ranks = { 1, 3, 2 }, Counts = { ["Hits"] = 1 } };
        sent.Roles = sent.Roles.Add("Admin");
        sent.Labels = sent.Labels.Add("Team", "b");
        sent.Grant("Read");

        Request read = await _values.RoundTripAsync(sent);

        (read.Headers["ACCEPT"], read.Counts["HITS"], read.Labels["TEAM"]).ShouldBe(("a", 1, "b"));
        (read.Tags.Contains("URGENT"), read.Roles.Contains("ADMIN"), read.IsGranted("READ")).ShouldBe((true, true, true));
        read.Ranks.ToArray().ShouldBe([3, 2, 1]);
    }

    [Fact]
    public async Task Member_WhoseInitialCollectionIsShared_DoesNotChangeIt()
    {
        Shared read = await _values.ReadAsync<Shared>("""{"tags":["Urgent"]}""");

        read.Tags.Contains("URGENT").ShouldBeTrue();
        Shared.None.ShouldBeEmpty();
    }

    [Fact]
    public async Task Comparer_ThatNoInitializerHas_ThrowsWithTheMember()
    {
        await ShouldFailAsync(new Plain(new(StringComparer.OrdinalIgnoreCase)), "Plain.Values.Comparer");
        await ShouldFailAsync(new Request { Headers = new(StringComparer.InvariantCulture) }, "Request.Headers.Comparer");
        await ShouldFailAsync(new List<HashSet<string>> { new(StringComparer.OrdinalIgnoreCase) }, "[].Comparer");
    }

    [Fact]
    public async Task Comparer_ThatChangesNothing_IsNoDifference()
    {
        HashSet<string> items = new(StringComparer.OrdinalIgnoreCase) { "a" };

        (await _values.RoundTripAsync(new Plain(new(StringComparer.Ordinal) { ["a"] = "b" }))).Values["a"].ShouldBe("b");
        (await _values.RoundTripAsync(new Sequence(items))).Items.ShouldBe(["a"]);
    }

    private async Task ShouldFailAsync<T>(T value, string path)
    {
        InvalidOperationException refused = await Should.ThrowAsync<InvalidOperationException>(() => _values.RoundTripAsync(value));
        refused.Message.ShouldContain(path);
    }

    private sealed record Plain(Dictionary<string, string> Values);

    private sealed record Sequence(IEnumerable<string> Items);

    private sealed class Shared
    {
        public static HashSet<string> None { get; } = new(StringComparer.OrdinalIgnoreCase);

        public HashSet<string> Tags { get; set; } = None;
    }

    public sealed class Request
    {
        private readonly HashSet<string> _grants = new(StringComparer.OrdinalIgnoreCase);

        public Dictionary<string, string> Headers { get; init; } = new(StringComparer.OrdinalIgnoreCase);

        public ISet<string> Tags { get; } = new HashSet<string>(StringComparer.OrdinalIgnoreCase);

        public SortedSet<int> Ranks { get; } = new(Comparer<int>.Create(static (left, right) => right.CompareTo(left)));

        public ConcurrentDictionary<string, int> Counts { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ImmutableHashSet<string> Roles { get; set; } = ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase);

        public ImmutableDictionary<string, string> Labels { get; set; } =
            ImmutableDictionary.Create<string, string>(StringComparer.OrdinalIgnoreCase);

        public IReadOnlyCollection<string> Grants => _grants;

        public void Grant(string name) => _grants.Add(name);

        public bool IsGranted(string name) => _grants.Contains(name);
    }
}
