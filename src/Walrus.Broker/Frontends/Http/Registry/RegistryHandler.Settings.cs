using System.Text.Json.Nodes;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Security;
using static Walrus.Broker.Frontends.Http.Registry.RegistryDocuments;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <content>The routes <c>/config</c> and <c>/mode</c>. A null subject means the defaults.</content>
internal sealed partial class RegistryHandler
{
    private async ValueTask<Result<JsonNode>> ConfigAsync(string? subject) => call.Method switch
    {
        "GET" => await ReadSubjectAsync(subject, table => GetConfig(table, subject)),
        "PUT" => await SetConfigAsync(subject),
        "DELETE" => await DeleteConfigAsync(subject),
        _ => UnknownRoute(),
    };

    private async ValueTask<Result<JsonNode>> ModeAsync(string? subject) => call.Method switch
    {
        "GET" => await ReadSubjectAsync(subject, table => GetMode(table, subject)),
        "PUT" => await SetModeAsync(subject),
        "DELETE" => await DeleteModeAsync(subject),
        _ => UnknownRoute(),
    };

    /// <summary>Plans the removal of settings. The plan's result is the settings that were in effect before the removal.</summary>
    private static Result<SchemaPlan<SchemaSettings>> Unset(
        SchemaTable table, string? subject, Func<SchemaSettings, SchemaSettings> change) =>
        SchemaPlans.Configure(table, subject, change).Then<SchemaPlan<SchemaSettings>>(plan => subject is not null && plan.Changes.IsEmpty
            ? SchemaQueries.UnknownSubject(subject)
            : plan with { Result = table.EffectiveSettings(subject) });

    private BrokerError? MayConfigure(string? subject) => _access.Authorize(Operation.AlterConfigs, subject, "configure");

    /// <summary>
    /// Returns a subject's own settings, or the defaults for a null subject. A subject falls back to the defaults only with
    /// <c>defaultToGlobal</c>, because KafkaJS fails if it reads a compatibility level other than the one it is configured with.
    /// </summary>
    private SchemaSettings SettingsOf(SchemaTable table, string? subject) =>
        subject is null || call.Flag("defaultToGlobal") ? table.EffectiveSettings(subject) : table.OwnSettings(subject);

    private Result<JsonNode> GetConfig(SchemaTable table, string? subject) =>
        SettingsOf(table, subject) is { Level: null, Normalizes: null }
        ? BrokerError.Of(RegistryError.LevelNotSet, $"Subject '{subject}' does not have subject-level compatibility configured.")
        : Of(SettingsOf(table, subject), "compatibilityLevel");

    private async ValueTask<Result<JsonNode>> SetConfigAsync(string? subject)
    {
        Result<SchemaSettings> read = call.ReadBody().Then(static body => SchemaQueries
            .Parse<CompatibilityLevel>(body.Compatibility ?? (body.Normalize is null ? "" : null), RegistryError.InvalidLevel)
            .Map(level => new SchemaSettings(level, Mode: null, body.Normalize)));
        if (read.Error is not null)
        {
            return read.Error;
        }

        if (_access.Authorize(Operation.Describe, subject, "configure") is { } denied)
        {
            return denied;
        }

        Result<SchemaSettings> stored = await UpdateAsync(table => PlanConfig(table, subject, read.Value));
        return stored.Map(_ => Of(read.Value, "compatibility"));
    }

    private Result<SchemaPlan<SchemaSettings>> PlanConfig(SchemaTable table, string? subject, SchemaSettings given)
    {
        // After its first registration, KafkaJS sets the compatibility level to the value that is already in effect. Such a request needs
        // only the Write permission. It then stores nothing, or a producer could exempt its subject from a later, stricter default.
        bool isInEffect = given == new SchemaSettings(table.EffectiveSettings(subject).Level, Mode: null, Normalizes: null);
        bool isExempt = isInEffect && _access.May(Operation.Write, subject);
        if (!isExempt && MayConfigure(subject) is { } denied)
        {
            return denied;
        }

        if (table.CheckWritable(subject) is { } readOnly)
        {
            return readOnly;
        }

        return SchemaPlans.Configure(table, subject, own => _access.May(Operation.AlterConfigs, subject)
            ? new(given.Level ?? own.Level, own.Mode, given.Normalizes ?? own.Normalizes)
            : own);
    }

    private async ValueTask<Result<JsonNode>> DeleteConfigAsync(string? subject)
    {
        if (MayConfigure(subject) is { } denied)
        {
            return denied;
        }

        Result<SchemaSettings> previous = await UpdateAsync(table =>
            table.CheckWritable(subject) ?? Unset(table, subject, static settings => new(Level: null, settings.Mode, Normalizes: null)));
        return previous.Map(static before => Of(before, "compatibilityLevel"));
    }

    private Result<JsonNode> GetMode(SchemaTable table, string? subject)
    {
        if (SettingsOf(table, subject).Mode is not { } mode)
        {
            return BrokerError.Of(RegistryError.ModeNotSet, $"Subject '{subject}' does not have subject-level mode configured.");
        }

        return Of(mode);
    }

    private async ValueTask<Result<JsonNode>> SetModeAsync(string? subject)
    {
        if (MayConfigure(subject: null) is { } denied)
        {
            return denied;
        }

        Result<SchemaMode> mode = call.ReadBody()
            .Then(static body => SchemaQueries.Parse<SchemaMode>(body.Mode ?? "", RegistryError.InvalidMode))
            .Map(static given => given!.Value);
        if (mode.Error is not null)
        {
            return mode.Error;
        }

        Result<SchemaSettings> stored = await UpdateAsync(table => SchemaPlans.SetMode(table, subject, mode.Value, call.Flag("force")));
        return stored.Map(_ => Of(mode.Value));
    }

    private async ValueTask<Result<JsonNode>> DeleteModeAsync(string? subject)
    {
        if (MayConfigure(subject: null) is { } denied)
        {
            return denied;
        }

        Result<SchemaSettings> previous = await UpdateAsync(table => Unset(table, subject, static own => own with { Mode = null }));
        return previous.Map(static before => Of(before.Mode!.Value));
    }
}
