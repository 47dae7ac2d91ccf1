using System.Collections.Immutable;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>The changes that a request needs, and its result once they have committed.</summary>
internal sealed record SchemaPlan<T>(T Result, params ImmutableArray<SchemaChange> Changes);

/// <summary>Reads the schema registry's table, and commits the plans that pure functions derive from it.</summary>
internal sealed class SchemaService(IClusterView view, MetadataUpdater metadata, Func<CancellationToken, ValueTask<bool>> catchUp)
{
    private readonly ConditionalUpdater _updater = new(view, metadata, catchUp, MetadataError.SchemasChanged);

    /// <summary>This node's copy of the schema registry, which may be stale.</summary>
    public SchemaTable Local => view.State.Schemas;

    public bool IsReadOnly { get; init; }

    public SchemaWorkspace Workspace { get; } = new();

    /// <summary>For a subject that is named after a schedule topic, returns the same subject of its target. Otherwise null.</summary>
    public string? FindTargetSubject(string subject)
    {
        int hyphen = subject.LastIndexOf('-');
        return hyphen > 0 && TopicName.TryParse(subject[..hyphen], out TopicName topic)
            && view.State.FindTopic(topic)?.Configuration.Extra.ScheduleTarget is { } target
                ? target.Value + subject[hyphen..]
                : null;
    }

    /// <summary>Runs work that parses schemas in the <see cref="Workspace"/>. Fails if its turn does not come in time.</summary>
    public async ValueTask<Result<T>> RunAsync<T>(Func<Result<T>> work)
    {
        using CancellationTokenSource timeout = metadata.StartTimeout();
        try
        {
            return await Workspace.RunAsync(work, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return BrokerError.Unavailable("this node is busy parsing other schemas; retry, or use another node");
        }
    }

    /// <summary>Returns a table with all changes that were acknowledged before the call.</summary>
    public async ValueTask<Result<SchemaTable>> ReadAsync()
    {
        using CancellationTokenSource timeout = metadata.StartTimeout();
        try
        {
            if (await catchUp(timeout.Token))
            {
                return Local;
            }
        }
        catch (OperationCanceledException)
        {
            // A timeout returns the error below.
        }

        return BrokerError.Unavailable("this node cannot reach the metadata leader; retry, or use another node");
    }

    /// <summary>
    /// Finds a schema by ID or GUID, and returns it with the table that was searched. Schemas never change, so a schema in this node's
    /// table is returned without a quorum read.
    /// </summary>
    public async ValueTask<Result<(SchemaTable Table, StoredSchema? Schema)>> FindAsync(int? id, Guid? guid)
    {
        return Find(Local) is { Schema: not null } local ? local : (await ReadAsync()).Map(Find);

        (SchemaTable Table, StoredSchema? Schema) Find(SchemaTable table) =>
            (table, id is { } number ? table.Schemas.GetValueOrDefault(number) : table.Find(guid.GetValueOrDefault()));
    }

    /// <summary>Reads the current table in the <see cref="Workspace"/>.</summary>
    public async ValueTask<Result<T>> ParseAsync<T>(Func<SchemaTable, Result<T>> read)
    {
        Result<SchemaTable> table = await ReadAsync();
        return table.Error ?? await RunAsync(() => read(table.Value));
    }

    /// <summary>The limit on all of the node's state, if it has one.</summary>
    public StateTotal? StateTotal { get; init; }

    /// <summary>Like <see cref="UpdateAsync"/>, but applies the quotas and this node's read-only mode. Imports are exempt.</summary>
    public ValueTask<Result<T>> ChangeAsync<T>(Func<SchemaTable, Result<SchemaPlan<T>>> plan) => UpdateAsync(table =>
        plan(table).Then<SchemaPlan<T>>(planned =>
        {
            BrokerError? error = IsReadOnly && !planned.Changes.IsEmpty
                ? BrokerError.Of(RegistryError.NotPermitted, "this node runs with --schema-registry read-only: use another node")
                : planned.Changes.Select(change => SchemaQuota.Check(table, change, StateTotal?.IsFull == true))
                    .FirstOrDefault(static full => full is not null);
            return error is null ? planned : error;
        }));

    /// <summary>Commits a plan. <paramref name="plan"/> runs again whenever the table has changed meanwhile.</summary>
    public async ValueTask<Result<T>> UpdateAsync<T>(Func<SchemaTable, Result<SchemaPlan<T>>> plan)
    {
        // Plan once outside the update queue. Most registrations repeat an existing version, and should not wait behind real changes.
        Result<SchemaTable> read = await ReadAsync();
        Result<SchemaPlan<T>> planned = read.Error ?? await RunAsync(() => plan(read.Value));
        if (planned.Error is null && !planned.Value.Changes.IsEmpty)
        {
            SchemaTable basis = read.Value;
            planned = await _updater.UpdateAsync(state =>
            {
                if (state.Schemas.Revision != basis.Revision)
                {
                    (basis, planned) = (state.Schemas, Workspace.Run(() => plan(state.Schemas)));
                }

                return planned.Map<MetadataCommand?>(next => next.Changes.IsEmpty ? null : new ChangeSchemas(basis.Revision, next.Changes));
            }) ?? planned;
        }

        return planned.Map(static done => done.Result);
    }
}
