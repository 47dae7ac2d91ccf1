namespace Walrus.Kafka;

/// <summary>
/// The DescribeCluster request (API key 60). <c>WantsRights</c> requests the authorized operations. <c>Endpoints</c> is 1 for brokers and 2
/// for controllers.
/// </summary>
public sealed record DescribeClusterRequest(bool WantsRights, sbyte Endpoints)
{
    /// <summary>The endpoint type of brokers.</summary>
    public const sbyte Brokers = 1;

    /// <summary>Decodes the request body.</summary>
    public static DescribeClusterRequest Read(ref KafkaReader from)
    {
        DescribeClusterRequest request = new(from.Bool(), from.Version >= 1 ? from.Int8() : Brokers);
        from.EndStruct();
        return request;
    }
}

/// <summary>The DescribeCluster response. <c>Rights</c> is the authorized-operations bit field.</summary>
public sealed record DescribeClusterResponse(
    KafkaError Error, sbyte Endpoints, string ClusterId, int Controller, IReadOnlyList<KafkaBroker> Brokers, int Rights) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Text(null);
        if (to.Version >= 1)
        {
            to.Int8(Endpoints);
        }

        to.Text(ClusterId);
        to.Int32(Controller);
        to.Structs(Brokers, static (at, broker) =>
        {
            at.Int32(broker.Id);
            at.Text(broker.Host);
            at.Int32(broker.Port);
            at.Text(broker.Rack);
        });
        to.Int32(Rights);
        to.EndStruct();
    }
}
