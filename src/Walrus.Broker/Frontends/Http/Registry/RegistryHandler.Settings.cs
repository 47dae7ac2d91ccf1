using System.Text.Json.Nodes;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Security;
using static Walrus.Broker.Frontends.Http.Registry.RegistryDocuments;

namespace Walrus.Broker.Frontends.Http.Registry;

/// <content>The routes <c>/config</c> and <c>/mode</c>. A null subject means the defaults.</content>
internal sealed partial class RegistryHandler
{
    private async ValueTask<Result<JsonNode>> ConfigAsync(string? subject) => call.Method switch
    {
        "GET" => MayDescribe(subject) ?? await ReadAsync(table => GetConfig(table, subject)),
        "PUT" => await SetConfigAsync(subject),
        "DELETE" => MayConfigure(subject) ?? (await UpdateAsync(table =>
            table.CheckWritable(subject) ?? Unset(table, subject, static settings => new(Level: null, settings.Mode, Normalizes: null))))
            .Map(static before => Of(before, "compatibilityLevel")),
        _ => UnknownRoute(),
    };

    private async ValueTask<Result<JsonNode>> ModeAsync(string? subject) => call.Method switch
    {
        "GET" => MayDescribe(subject) ?? await ReadAsync(table => SettingsOf(table, subject).Mode is { } mode
            ? Of(mode)
            : BrokerError.Of(RegistryError.ModeNotSet, $"Subject '{subject}' does not have subject-level mode configured.")),
        "PUT" => MayConfigure(subject: null) ?? await SetModeAsync(subject),
        "DELETE" => MayConfigure(subject: null)
            ?? (await UpdateAsync(table => Unset(table, subject, static settings => settings with { Mode = null })))
                .Map(static before => Of(before.Mode!.Value)),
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
        return read.Error ?? _access.Authorize(Operation.Describe, subject, "configure")
            ?? (await UpdateAsync(table => Plan(table, read.Value))).Map(_ => Of(read.Value, "compatibility"));

        // After its first registration, KafkaJS sets the compatibility level to the value that is already in effect. Such a request needs
        // only the Write permission. It then stores nothing, or a producer could exempt its subject from a later, stricter default.
        Result<SchemaPlan<SchemaSettings>> Plan(SchemaTable table, SchemaSettings given) =>
            (given == new SchemaSettings(table.EffectiveSettings(subject).Level, null, null) && _access.May(Operation.Write, subject)
                ? null : MayConfigure(subject))
            ?? table.CheckWritable(subject)
            ?? SchemaPlans.Configure(table, subject, own => _access.May(Operation.AlterConfigs, subject)
                ? new(given.Level ?? own.Level, own.Mode, given.Normalizes ?? own.Normalizes)
                : own);
    }

    private async ValueTask<Result<JsonNode>> SetModeAsync(string? subject)
    {
        Result<SchemaMode> mode = call.ReadBody()
            .Then(static body => SchemaQueries.Parse<SchemaMode>(body.Mode ?? "", RegistryError.InvalidMode))
            .Map(static given => given!.Value);
        return mode.Error
            ?? (await UpdateAsync(table => SchemaPlans.SetMode(table, subject, mode.Value, call.Flag("force")))).Map(_ => Of(mode.Value));
    }
}
