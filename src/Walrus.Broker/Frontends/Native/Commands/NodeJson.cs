using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Walrus.Broker.Frontends.Native.Commands;

[JsonSerializable(typeof(JsonObject))]
internal sealed partial class NodeJson : JsonSerializerContext;
