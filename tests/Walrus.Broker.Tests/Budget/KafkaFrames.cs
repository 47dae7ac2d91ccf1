using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Kafka.Tests.Layouts;

namespace Walrus.Broker.Tests.Budget;

/// <summary>The ways in which a Kafka request can be as large as possible.</summary>
internal enum Shape
{
    /// <summary>The most items, with different names that do not exist.</summary>
    ManyItems,

    /// <summary>The most items in the innermost arrays, which are the partitions of an existing topic.</summary>
    ManyPartitions,

    /// <summary>The most bytes, in the longest strings.</summary>
    LongStrings,
}

/// <summary>Encodes requests in their newest version, from the layouts of docs/internals/formats/kafka-messages.txt.</summary>
internal sealed class KafkaFrames(ApiKey key)
{
    private const int StringBytes = 32_000;
    private const int TopicResource = 2;
    private const int Partitions = PartitionNumber.PartitionsMax;

    private readonly short _version = ApiVersionTable.Find((short)key)!.Value.Max;
    private readonly Layout _layout = LayoutFile.All[(int)key];

    /// <summary>Whether the API has the arrays that the shape fills.</summary>
    public bool Has(Shape shape) => shape switch
    {
        Shape.ManyItems => ArrayOf(_layout.Request) is not null,
        Shape.ManyPartitions => ArrayOf(_layout.Request) is { } outer && ArrayOf(outer.Items) is not null,
        _ => Strings(_layout.Request).Any() || (ArrayOf(_layout.Request) is { } outer && StringsOfItem(outer) > 0),
    };

    public byte[] Encode(string fields) => Encode(WireCluster.Fields(fields));

    /// <summary>Fills the request up to its limits. The given <paramref name="fields"/> keep their values.</summary>
    public byte[] EncodeLargest(Shape shape, string fields, string topicId)
    {
        JsonObject request = WireCluster.Fields(fields);
        if (shape == Shape.LongStrings)
        {
            foreach (Field field in Strings(_layout.Request).Where(field => !request.ContainsKey(field.Name)))
            {
                request[field.Name] = ValueOf(field, TextOf(shape, 0));
            }
        }

        if (ArrayOf(_layout.Request) is { } array)
        {
            int count = shape switch
            {
                Shape.ManyItems => (KafkaLimits.RequestItemsMax - 100) / DepthOf(array),
                Shape.ManyPartitions => (KafkaLimits.RequestItemsMax - 100) / (1 + (Partitions * DepthOf(ArrayOf(array.Items)!))),
                _ => (KafkaLimits.RequestTextBytesMax - (8 * StringBytes)) / (StringBytes * Math.Max(1, StringsOfItem(array))),
            };
            request[array.Name] = new JsonArray([.. Enumerable.Range(0, count).Select(number => Item(array, shape, number, topicId))]);
        }

        return Encode(request);
    }

    private static string TextOf(Shape shape, int number) => shape switch
    {
        Shape.ManyItems => $"absent-{number}",
        Shape.ManyPartitions => BudgetNode.Wide,
        _ => $"{number}".PadRight(StringBytes, 'n'),
    };

    private static string ValueOf(Field field, string text) =>
        field.Type == "str" ? text : Convert.ToHexString(Encoding.ASCII.GetBytes(text));

    private byte[] Encode(JsonObject fields)
    {
        bool isFlexible = _version >= _layout.Flexible;
        byte[] body = new LayoutCodec(_version, isFlexible).Write(_layout.Request, fields);
        byte[] frame = new byte[14 + (isFlexible ? 1 : 0) + body.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(4), (short)key);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(6), _version);
        body.CopyTo(frame.AsSpan(frame.Length - body.Length));
        return frame;
    }

    private Field? ArrayOf(Field[] fields) => fields.FirstOrDefault(field => field.IsArray && field.Tag is null && field.IsIn(_version));

    private IEnumerable<Field> Strings(Field[] fields) =>
        fields.Where(field => field is { IsArray: false, Tag: null, Type: "str" or "bytes" } && field.IsIn(_version));

    private int DepthOf(Field array) => 1 + (ArrayOf(array.Items) is { } inner ? DepthOf(inner) : 0);

    private int StringsOfItem(Field array) =>
        array.Type == "str" ? 1 : Strings(array.Items).Count() + (ArrayOf(array.Items) is { } inner ? StringsOfItem(inner) : 0);

    private JsonNode Item(Field array, Shape shape, int number, string topicId, bool isOuter = true)
    {
        if (array.Type is not null)
        {
            return array.Type == "str" ? TextOf(isOuter || shape != Shape.ManyPartitions ? shape : Shape.ManyItems, number) : number;
        }

        JsonObject item = [];
        foreach (Field field in Strings(array.Items))
        {
            item[field.Name] = ValueOf(field, TextOf(shape, number));
        }

        foreach (Field field in array.Items.Where(field => field.IsIn(_version) && field is { Tag: null, IsArray: false }))
        {
            if (field.Type == "uuid" && shape == Shape.ManyPartitions)
            {
                item[field.Name] = topicId;
            }
            else if (field.Type == "uuid" && !item.ContainsKey("name"))
            {
                item[field.Name] = $"{number + 2:x32}";
            }
            else if (field.Name is "index" or "type" or "partitions" or "replicas")
            {
                item[field.Name] = field.Name switch { "index" => number, "type" => TopicResource, _ => 1 };
            }
        }

        if (ArrayOf(array.Items) is { } inner)
        {
            IEnumerable<int> numbers = Enumerable.Range(0, isOuter && shape == Shape.ManyPartitions ? Partitions : 1);
            item[inner.Name] = new JsonArray([.. numbers.Select(index => Item(inner, shape, index, topicId, isOuter: false))]);
        }

        return item;
    }
}
