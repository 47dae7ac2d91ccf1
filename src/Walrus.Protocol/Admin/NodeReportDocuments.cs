using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary><c>NODE-REPORT</c>: describes a node. <paramref name="Full"/> adds its events and metrics.</summary>
internal sealed record NodeReportRequest(long Node, bool Full = false) : AdminRequest;

/// <summary>What a node reports about itself. It has no record and no secret.</summary>
/// <param name="Version">The Walrus version.</param>
/// <param name="Platform">The runtime, the operating system, the cores and the memory.</param>
/// <param name="Warnings">The state budgets and disks that are filling.</param>
/// <param name="Settings">The flags. Empty for an embedded node.</param>
/// <param name="Events">Recent cluster events, each with its time.</param>
/// <param name="Metrics">The text of <c>/metrics</c>. Null unless it was requested and could be collected.</param>
internal sealed record NodeReportDocument(
    string Version,
    string Platform,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<NodeSettingDocument> Settings,
    IReadOnlyList<string>? Events = null,
    string? Metrics = null);

/// <summary>A flag's value. <paramref name="IsSet"/> is false for a default.</summary>
internal sealed record NodeSettingDocument(string Name, string? Value, bool IsSet);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(NodeReportDocument))]
internal sealed partial class NodeReportJson : JsonSerializerContext;
