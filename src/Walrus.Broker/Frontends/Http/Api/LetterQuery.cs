using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>Reads the parameters of <c>GET topics/TOPIC/groups/GROUP/letters</c>, which a read-only console may use too.</summary>
internal static class LetterQuery
{
    public static ListDeadLettersRequest Of(ApiCall call, string topic, string group)
    {
        DeadLetterFilter filter = new()
        {
            Reason = call.Parameter("reason"),
            Pattern = call.Parameter("pattern"),
            Key = call.Parameter("key"),
            Headers = HeaderOf(call),
            FromTime = NumberOf(call, "from_time"),
            ToTime = NumberOf(call, "to_time"),
        };
        if (NumberOf(call, "offset") is { } offset)
        {
            filter = filter with { Letters = [new(call.Number("partition", 0, 0, PartitionNumber.PartitionsMax - 1), offset)] };
        }

        long[]? until = call.Parameter("until")?.Split(',').Select(static text => Parse("until", text)).ToArray();
        return new ListDeadLettersRequest(topic, group, filter, call.Number("limit", 100, 0, int.MaxValue), until);
    }

    private static Dictionary<string, string>? HeaderOf(ApiCall call) => call.Parameter("header")?.Split('=', 2) switch
    {
        null => null,
        [{ Length: > 0 } name, var value] => new(StringComparer.Ordinal) { [name] = value },
        _ => throw new ApiException(400, "'header' must have a name and a value, as in tenant=acme"),
    };

    private static long? NumberOf(ApiCall call, string name) => call.Parameter(name) is { } text ? Parse(name, text) : null;

    private static long Parse(string name, string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new ApiException(400, $"'{name}' must be a whole number, not '{text}'");
}
