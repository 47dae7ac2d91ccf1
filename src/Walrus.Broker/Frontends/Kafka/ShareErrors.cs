using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>The errors that the share APIs have in common.</summary>
internal static class ShareErrors
{
    public static ShareOutcome CheckGroup(string group) => GroupAdminService.TryParseName(group, out _)
        ? default
        : new(KafkaError.InvalidGroupId, $"a share group's ID has 1 to {NameRules.CharsMax} bytes, without spaces or control characters");

    /// <summary>Admin clients retry COORDINATOR_NOT_AVAILABLE, and these operations are idempotent.</summary>
    public static ShareOutcome Of(BrokerError? error) => error?.Code switch
    {
        null => default,
        BrokerErrorCode.NotFound => new(KafkaError.UnknownTopicOrPartition, error.Message),
        BrokerErrorCode.Invalid => new(KafkaError.InvalidRequest, error.Message),
        _ => new(KafkaError.CoordinatorNotAvailable, error.Message),
    };
}
