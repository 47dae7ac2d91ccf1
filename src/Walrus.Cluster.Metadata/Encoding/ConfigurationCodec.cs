namespace Walrus.Cluster.Metadata;

/// <summary>Encodes topic and cluster configurations. The state machine, not the codec, validates value ranges.</summary>
internal static class ConfigurationCodec
{
    private const byte HasReplicationFactor = 1;
    private const byte HasAcks = 2;
    private const byte HasEntries = 4;
    private const byte HasBytes = 8;
    private const byte HasRetention = 16;
    private const byte HasExtra = 32;
    private const int InheritedShift = 6;
    private const byte HasAge = 1;
    private const byte HasRetentionBytes = 2;
    private const byte AllBounds = 3;

    public static MetadataWriter Write(this MetadataWriter into, TopicSettings settings) => into.Write(settings.AsOverrides());

    /// <summary>
    /// Reads a topic's effective settings, which are encoded like a <see cref="TopicConfiguration"/> with every field present.
    /// </summary>
    public static TopicSettings ReadSettings(this ref MetadataReader from)
    {
        TopicConfiguration all = from.ReadConfiguration();
        from.Require(all.InheritedRetention == RetentionLimits.None);
        return all is
        {
            ReplicationFactor: { } copies, Acks: { } acks, SegmentEntriesMax: { } entries, SegmentBytesMax: { } bytes,
            Retention: { } retention,
        }
            ? new TopicSettings(copies, acks, entries, bytes, retention) { Partitioner = all.Extra.Partitioner ?? default }
            : from.Checked(TopicSettings.Default, isSound: false);
    }

    public static MetadataWriter Write(this MetadataWriter into, TopicConfiguration configuration)
    {
        into.Byte((byte)(
            (configuration.ReplicationFactor is null ? 0 : HasReplicationFactor)
            | (configuration.Acks is null ? 0 : HasAcks)
            | (configuration.SegmentEntriesMax is null ? 0 : HasEntries)
            | (configuration.SegmentBytesMax is null ? 0 : HasBytes)
            | (configuration.Retention is null ? 0 : HasRetention)
            | (configuration.Extra == ExtraTopicSettings.None ? 0 : HasExtra)
            | ((int)configuration.InheritedRetention << InheritedShift)));
        into.NumberIfAny(configuration.ReplicationFactor);
        if (configuration.Acks is { } acks)
        {
            into.Byte((byte)acks);
        }

        into.NumberIfAny(configuration.SegmentEntriesMax);
        into.NumberIfAny(configuration.SegmentBytesMax);
        if (configuration.Retention is { } retention)
        {
            into.Write(retention);
        }

        if (configuration.Extra != ExtraTopicSettings.None)
        {
            into.Text(configuration.Extra.Text);
        }

        return into;
    }

    public static TopicConfiguration ReadConfiguration(this ref MetadataReader from)
    {
        byte fields = from.Byte();
        RetentionLimits inherited = (RetentionLimits)(fields >> InheritedShift);
        from.Require(inherited == RetentionLimits.None || (Enum.IsDefined(inherited) && (fields & HasRetention) != 0));
        return new TopicConfiguration
        {
            ReplicationFactor = (fields & HasReplicationFactor) != 0 ? from.Number(int.MaxValue) : null,
            Acks = (fields & HasAcks) != 0 ? (AckPolicy)from.Byte((byte)AckPolicy.Quorum) : null,
            SegmentEntriesMax = (fields & HasEntries) != 0 ? from.Number() : null,
            SegmentBytesMax = (fields & HasBytes) != 0 ? from.Number() : null,
            Retention = (fields & HasRetention) != 0 ? from.ReadRetention() : null,
            InheritedRetention = inherited,
            Extra = (fields & HasExtra) != 0 ? from.ReadExtra() : ExtraTopicSettings.None,
        };
    }

    private static ExtraTopicSettings ReadExtra(this ref MetadataReader from)
    {
        ExtraTopicSettings extra =
            ExtraTopicSettings.TryParse(from.Text(ExtraTopicSettings.KeptSettingsCharsMax)) ?? ExtraTopicSettings.None;
        return from.Checked(extra, extra != ExtraTopicSettings.None); // Empty settings are invalid, because the encoder omits them.
    }

    private static void Write(this MetadataWriter into, RetentionBounds retention)
    {
        into.Byte((byte)((retention.AgeMax is null ? 0 : HasAge) | (retention.BytesMax is null ? 0 : HasRetentionBytes)));
        into.NumberIfAny((long?)retention.AgeMax?.TotalMilliseconds);
        into.NumberIfAny(retention.BytesMax);
    }

    private static RetentionBounds ReadRetention(this ref MetadataReader from)
    {
        byte bounds = from.Byte(AllBounds);
        return new RetentionBounds(
            (bounds & HasAge) != 0 ? from.ReadAge() : null, (bounds & HasRetentionBytes) != 0 ? from.Number() : null);
    }

    private static TimeSpan ReadAge(this ref MetadataReader from)
    {
        long milliseconds = from.Number();
        from.Require(milliseconds <= (long)EntryTimestamp.RetentionAgeMax.TotalMilliseconds); // Prevents a TimeSpan overflow.
        return TimeSpan.FromMilliseconds(from.IsBroken ? 0 : milliseconds);
    }
}
