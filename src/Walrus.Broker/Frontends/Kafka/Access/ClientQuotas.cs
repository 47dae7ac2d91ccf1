using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>Maps Kafka's client quotas to Walrus quotas. Walrus supports only per-user produce and fetch byte rates.</summary>
internal static class ClientQuotas
{
    private const string UserType = "user";
    private const string Produce = "producer_byte_rate";
    private const string Consume = "consumer_byte_rate";

    public static QuotaEntry[] Describe(DescribeClientQuotasRequest request, AccessTable table) =>
    [
        .. from user in table.Users.Values
           where request.Filters.All(filter => filter.Type == UserType && filter.Accepts(user.Name))
               && (request.Filters.Count > 0 || !request.IsStrict)
           let rates = new QuotaValue[] { new(Produce, user.SentBytesMax), new(Consume, user.ReceivedBytesMax) }
               .Where(static rate => rate.Value is not null).ToArray()
           where rates.Length > 0
           select new QuotaEntry([new QuotaEntity(UserType, user.Name)], rates),
    ];

    /// <summary>Returns the changed user, or the reason why the change is invalid. Both are null if nothing changes.</summary>
    public static (User? User, string? Problem) Apply(QuotaEntry change, AccessTable table)
    {
        // Removing a quota that is not set succeeds in Kafka. Strimzi removes every kind that a user's resource omits.
        bool onlyRemoves = change.Values.All(static value => value.Value is null);
        if (change.Entity is not [{ Type: UserType, Name: { } name }])
        {
            return (null, onlyRemoves ? null
                : "quotas can be set only for a named user, not for client IDs, IP addresses or default entities");
        }

        // A user who logs in with a certificate or a token needs no entry in the table until it has a quota.
        User user = table.Users.GetValueOrDefault(name) ?? new User(name);
        if (!table.Users.ContainsKey(name) && (onlyRemoves || table.IsRevoked(name) || !user.IsValid))
        {
            return (null, onlyRemoves ? null
                : user.IsValid ? "the user was deleted: create it again with `walrus-cli users create`"
                : "a user with a quota needs a name without colons or control characters");
        }

        foreach ((string key, double? rate) in change.Values.Where(static value => value is not (not (Produce or Consume), null)))
        {
            if (key is not (Produce or Consume) || rate is not (null or (>= 1 and <= Offset.NumberMax)))
            {
                return (null, $"only the quotas {Produce} and {Consume} are supported, and each must be at least 1 byte per second");
            }

            user = key == Produce ? user with { SentBytesMax = (long?)rate } : user with { ReceivedBytesMax = (long?)rate };
        }

        return (user, null);
    }
}
