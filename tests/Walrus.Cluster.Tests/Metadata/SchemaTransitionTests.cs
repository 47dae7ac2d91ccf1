using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class SchemaTransitionTests
{
    [Fact]
    public void ChangeSchemas_BelowLevel2_IsRejected() => Scene.Of(1, level: 1).Refuses(Add(0, 1, "{}"), MetadataError.UnknownCommand);

    [Fact]
    public void ChangeSchemas_OnAnOldRevision_IsARetryOrAConflict()
    {
        Scene scene = Scene.Of(1, level: 2);
        scene.Do(Add(0, 1, "{}")).IsSuccess.ShouldBeTrue();

        scene.IsAlreadyApplied(Add(0, 1, "{}"));
        scene.Refuses(Add(0, 1, "true"), MetadataError.SchemasChanged);
        scene.Refuses(Add(0, 2, "true"), MetadataError.SchemasChanged);
    }

    [Fact]
    public void ChangeSchemas_BeyondTheTotalSize_IsRejectedUntilASchemaIsRemoved()
    {
        const int Count = SchemaLimits.RegistryBytesMax / SchemaLimits.BytesMax;
        string text = new('x', SchemaLimits.BytesMax);
        ClusterMetadata full = Enumerable.Range(0, Count)
            .Aggregate(
                Scene.Of(1, level: 2).State, (state, revision) => MetadataRules.Apply(state, Add(revision, revision + 1, text)).State);

        MetadataRules.Apply(full, Add(Count, Count + 1, "{}")).Result.Rejection.ShouldBe(MetadataError.TooManySchemas);
        ClusterMetadata freed = MetadataRules.Apply(full, new ChangeSchemas(Count, [new DeleteSchemaVersions("a", 1, 1, true)])).State;
        MetadataRules.Apply(freed, Add(Count + 1, Count + 1, text)).Result.IsSuccess.ShouldBeTrue();
    }

    private static ChangeSchemas Add(long revision, int id, string text) =>
        new(revision, [new AddSchemaVersion(new("a", id), new(id, Guid.Empty, new(SchemaType.Json, text, [])), IsDeleted: false)]);
}
