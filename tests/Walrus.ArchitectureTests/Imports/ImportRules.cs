namespace Walrus.ArchitectureTests.Imports;

/// <summary>
/// Who may import whom (docs/ARCHITECTURE.md). A project that is not listed here fails the build's tests until somebody decides.
/// </summary>
internal static class ImportRules
{
    /// <summary>The table, by project.</summary>
    public static readonly IReadOnlyDictionary<string, ImportRule> Table = new Dictionary<string, ImportRule>(StringComparer.Ordinal)
    {
        ["Walrus.Primitives"] = new([], [], IsPure: true),
        ["Walrus.Protocol"] = new(["Walrus.Primitives"], [], IsPure: true),
        ["Walrus.Security"] = new(["Walrus.Primitives"], [], IsPure: true),
        ["Walrus.Kafka"] = new(["Walrus.Primitives"], [], IsPure: true),
        ["Walrus.Schemas"] = new(["Walrus.Primitives"], ["protobuf-net.Reflection"], IsPure: true),
        ["Walrus.Mirroring"] = new(
            ["Walrus.Primitives", "Walrus.Protocol", "Walrus.Security", "Walrus.Kafka", "Walrus.Client", "Walrus.Backup"],
            ["Confluent.Kafka"]),
        ["Walrus.Consensus"] = new(["Walrus.Primitives"], [], IsPure: true),
        ["Walrus.Storage"] = new(
            ["Walrus.Primitives"],
            [
                "K4os.Compression.LZ4",
                "Microsoft.Extensions.DependencyInjection.Abstractions",
                "Microsoft.Extensions.Logging.Abstractions",
                "System.IO.Hashing",
                "ZstdSharp.Port",
            ]),
        ["Walrus.ObjectStorage"] = new(["Walrus.Primitives"], []),
        ["Walrus.ObjectStorage.S3"] = new(["Walrus.ObjectStorage"], ["AWSSDK.S3", "AWSSDK.SSO", "AWSSDK.SSOOIDC", "AWSSDK.SecurityToken"]),
        ["Walrus.ObjectStorage.Azure"] = new(["Walrus.ObjectStorage"], ["Azure.Storage.Blobs"]),
        ["Walrus.Peers"] = new(["Walrus.Primitives", "Walrus.Protocol"], ["Microsoft.Extensions.Logging.Abstractions"]),
        ["Walrus.Consensus.Runtime"] = new(
            ["Walrus.Primitives", "Walrus.Storage", "Walrus.Consensus", "Walrus.Peers"],
            ["Microsoft.Extensions.Logging.Abstractions"]),
        ["Walrus.Cluster.Metadata"] =
            new(["Walrus.Primitives", "Walrus.Security", "Walrus.Peers", "Walrus.ObjectStorage"], [], IsPure: true),
        ["Walrus.Cluster"] = new(
            ["Walrus.Primitives", "Walrus.Cluster.Metadata", "Walrus.Security", "Walrus.Storage", "Walrus.Peers", "Walrus.ObjectStorage"],
            ["Microsoft.Extensions.Logging.Abstractions"]),
        ["Walrus.Cluster.Queues"] =
            new(["Walrus.Primitives", "Walrus.Cluster.Metadata", "Walrus.Cluster", "Walrus.Storage", "Walrus.Peers"], []),
        ["Walrus.Cluster.Coordinators"] = new(
            [
                "Walrus.Primitives", "Walrus.Cluster.Metadata", "Walrus.Cluster", "Walrus.Cluster.Queues", "Walrus.Kafka", "Walrus.Storage",
                "Walrus.Peers", "Walrus.Security",
            ],
            []),
        ["Walrus.Cluster.Schedules"] = new(
            [
                "Walrus.Primitives", "Walrus.Cluster.Metadata", "Walrus.Cluster", "Walrus.Cluster.Queues", "Walrus.Protocol",
                "Walrus.Storage", "Walrus.Peers",
            ],
            []),
        ["Walrus.Broker"] = new(
            [
                "Walrus.Primitives", "Walrus.Storage", "Walrus.Protocol", "Walrus.Consensus", "Walrus.Consensus.Runtime", "Walrus.Peers",
                "Walrus.Cluster", "Walrus.Kafka", "Walrus.Security", "Walrus.Schemas", "Walrus.ObjectStorage", "Walrus.Cluster.Metadata",
                "Walrus.Cluster.Queues", "Walrus.Cluster.Coordinators", "Walrus.Cluster.Schedules",
            ],
            ["Microsoft.IdentityModel.JsonWebTokens", "Microsoft.TypeScript.MSBuild", "OpenTelemetry"]),
        ["Walrus.Node"] = new(
            [
                "Walrus.Primitives", "Walrus.Storage", "Walrus.Peers", "Walrus.Cluster", "Walrus.Broker", "Walrus.ObjectStorage",
                "Walrus.ObjectStorage.S3", "Walrus.ObjectStorage.Azure", "Walrus.Security", "Walrus.Cluster.Metadata",
            ],
            [
                "Microsoft.Extensions.Hosting.WindowsServices", "OpenTelemetry.Exporter.OpenTelemetryProtocol", "System.CommandLine",
                "Microsoft.AspNetCore.Authentication.OpenIdConnect", "Microsoft.IdentityModel.Protocols.OpenIdConnect",
            ]),
        ["Walrus.Client"] = new(
            ["Walrus.Primitives", "Walrus.Protocol", "Walrus.Security"],
            ["Microsoft.Extensions.DependencyInjection.Abstractions", "Microsoft.Extensions.Diagnostics.HealthChecks.Abstractions",
                "Microsoft.Extensions.Hosting.Abstractions",
                "Microsoft.Extensions.Logging.Abstractions", "Microsoft.Extensions.Options"]),
        ["Walrus.Backup"] =
            new(["Walrus.Primitives", "Walrus.Protocol", "Walrus.Security", "Walrus.Client", "Walrus.ObjectStorage"], ["ZstdSharp.Port"]),
        ["Walrus.Durable"] =
            new(["Walrus.Primitives", "Walrus.Protocol", "Walrus.Storage", "Walrus.Client"], ["Microsoft.Extensions.Logging.Abstractions"]),
        ["Walrus.Durable.Kafka"] = new(["Walrus.Primitives", "Walrus.Client", "Walrus.Durable"], ["Confluent.Kafka"]),
        ["Walrus.EntityFrameworkCore"] =
            new(["Walrus.Primitives", "Walrus.Protocol", "Walrus.Client"], ["Microsoft.EntityFrameworkCore.Relational"]),
        ["Walrus.Aspire"] = new([], ["Aspire.Hosting", "Nerdbank.MessagePack"]),
        ["Walrus.Cli"] = new(
            [
                "Walrus.Primitives", "Walrus.Protocol", "Walrus.Security", "Walrus.Client", "Walrus.Storage", "Walrus.Schemas",
                "Walrus.ObjectStorage", "Walrus.ObjectStorage.S3", "Walrus.ObjectStorage.Azure", "Walrus.Mirroring", "Walrus.Kafka",
                "Walrus.Backup",
            ],
            ["Confluent.Kafka", "CsvHelper", "OpenTelemetry.Exporter.OpenTelemetryProtocol", "Spectre.Console", "System.CommandLine"]),
    };

    /// <summary>The only folder of the CLI that may name Walrus.Storage: what reads a data folder offline.</summary>
    public const string OfflineFolder = "src/Walrus.Cli/Inspect/";

    private static readonly string[] ImpureAssemblies =
        [
            "System.Net.Sockets", "System.Net.Http", "System.Net.Security", "System.Diagnostics.Process", "System.IO.FileSystem",
            "System.IO.Pipes",
        ];

    private static readonly string[] ClientNamespaces =
        ["Confluent.", "System.Net", "Walrus.Backup", "Walrus.Client", "Walrus.Mirroring.Clients", "Walrus.Mirroring.Configuration"];

    /// <summary>Findings about one project: unlisted, or referencing what its rule does not name.</summary>
    public static IEnumerable<string> Check(
        string project, IEnumerable<string> projects, IEnumerable<string> packages, IEnumerable<string> assemblies)
    {
        if (!Table.TryGetValue(project, out ImportRule? rule))
        {
            yield return $"{project} is not in ImportRules.Table";
            yield break;
        }

        foreach (string other in projects.Except(rule.Projects, StringComparer.Ordinal))
        {
            yield return $"{project} -> {other}";
        }

        foreach (string package in packages.Except(rule.Packages, StringComparer.Ordinal))
        {
            yield return $"{project} -> package {package}";
        }

        foreach (string assembly in assemblies.Where(assembly =>
            rule.IsPure && ImpureAssemblies.Contains(assembly, StringComparer.Ordinal)))
        {
            yield return $"{project} -> {assembly}, but it is pure";
        }
    }

    /// <summary>Files of the CLI that name the storage engine outside <see cref="OfflineFolder"/>.</summary>
    public static IEnumerable<string> CheckOffline(IEnumerable<SourceFile> files) =>
        from file in files
        where file.Project == "Walrus.Cli" && !file.Path.StartsWith(OfflineFolder, StringComparison.Ordinal)
        where file.Text.Contains("Walrus.Storage", StringComparison.Ordinal)
        select $"{file.Path} names Walrus.Storage";

    /// <summary>Files at the top of Walrus.Mirroring that name a client. The simulator runs those files.</summary>
    public static IEnumerable<string> CheckMirrorDecisions(IEnumerable<SourceFile> files) =>
        from file in files
        where file.Path.Split('/') is ["src", "Walrus.Mirroring", _]
        from name in ClientNamespaces
        where file.Text.Contains(name, StringComparison.Ordinal)
        select $"{file.Path} names {name}";
}
