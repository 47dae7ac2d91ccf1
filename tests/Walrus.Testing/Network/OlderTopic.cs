using System.Net;
using Shouldly;

namespace Walrus.Testing.Network;

/// <summary>Creates a topic without a partitioner, as the restore of an older release's backup does.</summary>
public static class OlderTopic
{
    private const string Settings = """
        {"replication_factor":null,"acks":null,"segment_entries":null,"segment_bytes":null,"retention_age":null,"retention_bytes":null}
        """;

    /// <summary>The topic has three partitions.</summary>
    public static async Task CreateAsync(string address, string name)
    {
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(address));
        string request = $$$"""RESTORE {"topic":{"name":"{{{name}}}","starts":[0,0,0],"settings":{{{Settings}}},"kept":""}}""";
        (await connection.AskAsync(request)).ShouldBe("OK");
    }
}
