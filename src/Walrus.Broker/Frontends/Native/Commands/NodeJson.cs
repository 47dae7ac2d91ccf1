using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Serialisers made at build time.</summary>
[JsonSerializable(typeof(JsonObject))]
internal sealed partial class NodeJson : JsonSerializerContext;
