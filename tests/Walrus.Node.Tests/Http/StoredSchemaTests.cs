using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Http;

/// <summary>The registry's rules, applied to state that the REST API would not create.</summary>
public sealed class StoredSchemaTests
{
    private static readonly string Large = $$"""{"title":"{{new string('t', 500_000)}}"}""";

    private SchemaTable _table = SchemaTable.Empty;

    [Fact]
    public void Schema_AboveTheParsingLimit_IsRestoredFoundAndParsed_ButNotExtended()
    {
        SchemaContent wide = Referencing(Restore("part", Json(Large)), "{}", times: 9);
        Register("wide", wide).Error!.Message.ShouldMention("67108864 bytes");

        RegisteredSchema stored = Restore("wide", wide);

        Register("wide", wide).Value.Result.ShouldBe(stored);
        Register("wide", new(SchemaType.Json, "{ }", wide.References)).Value.Result.ShouldBe(stored);
        new SchemaWorkspace().Parse(_table, stored.Schema).Error.ShouldBeNull();
        Register("wide", new(SchemaType.Json, "true", wide.References)).Error!.Message.ShouldMention("67108864 bytes");
        Register("wide", Json("true")).Value.Result.At.Version.ShouldBe(2);
    }

    [Theory]
    [InlineData("{ }", false)]
    [InlineData("{", false)]
    [InlineData("{", true)]
    public void Restore_TextThatThisReleaseWouldNotStore_KeepsItAndFindsIt(string text, bool hasForeignGuid)
    {
        RegisteredSchema stored = Restore("a", Json(text), hasForeignGuid ? Guid.AllBitsSet : null);

        stored.Schema.Content.Text.ShouldBe(text);
        Register("a", Json(text)).Value.Result.ShouldBe(stored);
    }

    [Fact]
    public void Register_AmongManyVersionsWithLargeReferences_FindsItsVersionOnARetry()
    {
        RegisteredSchema part = Restore("part", Json(Large));
        RegisteredSchema first = Restore("a", Referencing(part, "{ }", times: 8));
        for (int n = 0; n < 20; n++)
        {
            Restore("a", Referencing(part, $$"""{"title":"{{n}}"}""", times: 8));
        }

        Register("a", Referencing(part, "{}", times: 8)).Error!.Code.ShouldBe(BrokerErrorCode.Unavailable);
        Register("a", Referencing(part, "{}", times: 8)).Value.Result.ShouldBe(first);
    }

    [Fact]
    public void Quota_RegistryFullOfReferences_RejectsOnlyGrowth()
    {
        SchemaContent content = Referencing(Restore("p", Json("{}")), "{}", times: 100);
        while (_table.ChargedBytes <= SchemaLimits.RegistryBytesMax)
        {
            _table = _table.With(new StoredSchema(_table.NextId, content.Hash, content));
        }

        _table.Bytes.ShouldBeLessThan(SchemaLimits.RegistryBytesMax / 10);
        SchemaQuota.Check(_table, Register("new", Json("true")).Value.Changes[0])!.RegistryCode.ShouldBe(RegistryError.TooLarge);
        SchemaQuota.Check(_table, new SetSchemaSettings("new", new(CompatibilityLevel.None, null, null))).ShouldNotBeNull();
        SchemaQuota.Check(_table, new SetSchemaSettings("p", default)).ShouldBeNull();
        SchemaQuota.Check(_table, new DeleteSchemaVersions("p", 1, 1, IsPermanent: true)).ShouldBeNull();
    }

    [Fact]
    public void Quota_SubjectWithTheMostVersions_RejectsAnother()
    {
        StoredSchema schema = Restore("a", Json("{}")).Schema;
        for (int version = 2; version <= SchemaQuota.SubjectVersionsMax; version++)
        {
            _table = _table.With(new SubjectVersion("a", version), new SchemaVersion(schema.Id, IsDeleted: true));
        }

        SchemaQuota.Check(_table, Register("a", Json("true")).Value.Changes[0])!.Message.ShouldMention("'a'", "10000 versions");
    }

    [Fact]
    public async Task Workspace_WhileWorkRuns_QueuesOtherWork()
    {
        SchemaWorkspace workspace = new();
        Task<int> second = await workspace.RunAsync(StartSecond, CancellationToken.None);

        (await second).ShouldBe(2);

        Task<int> StartSecond()
        {
            Task<int> queued = workspace.RunAsync(static () => 2, CancellationToken.None).AsTask();
            queued.IsCompleted.ShouldBeFalse();
            return queued;
        }
    }

    private static SchemaContent Json(string text) => new(SchemaType.Json, text, []);

    private static SchemaContent Referencing(RegisteredSchema target, string text, int times) =>
        new(SchemaType.Json, text, [.. Enumerable.Range(0, times).Select(n => new SchemaReference($"{n}", target.At))]);

    private Result<SchemaPlan<RegisteredSchema>> Register(string subject, SchemaContent content) =>
        SchemaPlans.Register(_table, new SchemaRegistration(subject, content));

    private RegisteredSchema Restore(string subject, SchemaContent content, Guid? guid = null)
    {
        SchemaRegistration request = new(subject, content) { Id = _table.NextId, Guid = guid ?? content.Hash };
        RegisteredSchema added = SchemaPlans.Restore(_table, request).Value.Result;
        _table = _table.With(added.Schema).With(added.At, new SchemaVersion(added.Schema.Id, IsDeleted: false));
        return added;
    }
}
