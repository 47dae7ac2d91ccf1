using System.Globalization;

namespace Walrus.Kafka.Groups;

/// <summary>The configs of a KIP-848 group. A value of 0 selects the default.</summary>
public readonly record struct GroupSettings(int SessionTimeoutMs, int HeartbeatIntervalMs)
{
    private const string SessionName = "consumer.session.timeout.ms";
    private const string HeartbeatName = "consumer.heartbeat.interval.ms";
    private const int HeartbeatMsMin = 100;
    private const int ShortenedHeartbeatMsMin = 1_000;
    private const int HeartbeatsPerSession = 3;

    /// <summary>The time without a heartbeat after which a member is removed.</summary>
    public TimeSpan SessionTimeout =>
        SessionTimeoutMs == 0 ? KafkaLimits.ConsumerSessionTimeout : TimeSpan.FromMilliseconds(SessionTimeoutMs);

    /// <summary>The heartbeat interval on a broker with the standard default.</summary>
    public TimeSpan HeartbeatInterval => HeartbeatIntervalOr(KafkaLimits.ConsumerHeartbeatInterval);

    /// <summary>Returns the group's own heartbeat interval, or the broker's default, shortened to fit a short session timeout.</summary>
    public TimeSpan HeartbeatIntervalOr(TimeSpan brokerDefault)
    {
        if (HeartbeatIntervalMs != 0)
        {
            return TimeSpan.FromMilliseconds(HeartbeatIntervalMs);
        }

        long fitting = Math.Max((long)SessionTimeout.TotalMilliseconds / HeartbeatsPerSession, ShortenedHeartbeatMsMin);
        return TimeSpan.FromMilliseconds(Math.Min(fitting, (long)brokerDefault.TotalMilliseconds));
    }

    /// <summary>Returns the configs on a broker with the standard defaults.</summary>
    public DescribedConfig[] Describe() => Describe(KafkaLimits.ConsumerHeartbeatInterval);

    /// <summary>Returns the configs for DescribeConfigs.</summary>
    public DescribedConfig[] Describe(TimeSpan defaultHeartbeatInterval) =>
    [
        Describe(HeartbeatName, HeartbeatIntervalOr(defaultHeartbeatInterval), HeartbeatIntervalMs),
        Describe(SessionName, SessionTimeout, SessionTimeoutMs),
    ];

    /// <summary>Returns the changed settings, or the reason why a change is invalid.</summary>
    public (GroupSettings Settings, string? Problem) With(IEnumerable<ConfigChange> changes)
    {
        GroupSettings next = this;
        int max = (int)KafkaLimits.SessionTimeoutMax.TotalMilliseconds;
        foreach ((string name, ConfigOperation operation, string? text) in changes)
        {
            int value = 0;
            if (name is not (SessionName or HeartbeatName))
            {
                return (this, $"unknown group config {name}: use {SessionName} or {HeartbeatName}");
            }

            if (operation != ConfigOperation.Delete && !(operation == ConfigOperation.Set
                && int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out value) && value >= HeartbeatMsMin
                    && value <= max))
            {
                return (this, $"invalid value for {name}: set a whole number from {HeartbeatMsMin} to {max}");
            }

            next = name == SessionName ? next with { SessionTimeoutMs = value } : next with { HeartbeatIntervalMs = value };
        }

        return next.HeartbeatInterval < next.SessionTimeout ? (next, null) : (this, $"{SessionName} must be greater than {HeartbeatName}");
    }

    private static DescribedConfig Describe(string name, TimeSpan value, int own) => new(
        name, value.TotalMilliseconds.ToString(CultureInfo.InvariantCulture), own == 0 ? ConfigSource.Default : ConfigSource.Group,
        ConfigType.Int);
}
