namespace Walrus.Kafka;

/// <summary>One component of a quota entity, such as the user <c>alice</c>. A null name means the default entity of that type.</summary>
public readonly record struct QuotaEntity(string Type, string? Name)
{
    internal static void Write(KafkaWriter to, QuotaEntity entity)
    {
        to.Text(entity.Type);
        to.Text(entity.Name);
    }
}

/// <summary>A quota, such as <c>producer_byte_rate</c>. In AlterClientQuotas, a null value removes the quota.</summary>
public readonly record struct QuotaValue(string Key, double? Value);

/// <summary>The quotas of one entity.</summary>
public sealed record QuotaEntry(IReadOnlyList<QuotaEntity> Entity, IReadOnlyList<QuotaValue> Values);

/// <summary>A filter on one entity type. <c>Match</c> is 0 for a name, 1 for the default and 2 for any name.</summary>
public readonly record struct QuotaFilter(string Type, sbyte Match, string? Name)
{
    /// <summary>Whether the filter accepts a name.</summary>
    public bool Accepts(string name) => Match == 2 || (Match == 0 && Name == name);
}

/// <summary>
/// The DescribeClientQuotas request (API key 48). With <c>IsStrict</c>, an entity matches only if the filters cover all its components.
/// </summary>
public sealed record DescribeClientQuotasRequest(IReadOnlyList<QuotaFilter> Filters, bool IsStrict)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeClientQuotasRequest Read(ref KafkaReader from)
    {
        DescribeClientQuotasRequest request =
            new(from.Structs(static (ref KafkaReader at) => new QuotaFilter(at.Text(), at.Int8(), at.NullableText())), from.Bool());
        from.EndStruct();
        return request;
    }
}

/// <summary>The DescribeClientQuotas response.</summary>
public sealed record DescribeClientQuotasResponse(KafkaError Error, IReadOnlyList<QuotaEntry> Entries) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Text(null);
        to.Structs(Entries, static (at, entry) =>
        {
            at.Structs(entry.Entity, QuotaEntity.Write);
            at.Structs(entry.Values, static (item, quota) =>
            {
                item.Text(quota.Key);
                item.Int64(BitConverter.DoubleToInt64Bits(quota.Value.GetValueOrDefault()));
            });
        });
        to.EndStruct();
    }
}

/// <summary>The AlterClientQuotas request (API key 49).</summary>
public sealed record AlterClientQuotasRequest(IReadOnlyList<QuotaEntry> Entries, bool ValidateOnly)
{
    /// <summary>Decodes the request body.</summary>
    public static AlterClientQuotasRequest Read(ref KafkaReader from)
    {
        QuotaEntry[] entries = from.Structs(static (ref KafkaReader at) => new QuotaEntry(
            at.Structs(static (ref KafkaReader item) => new QuotaEntity(item.Text(), item.NullableText())),
            at.Structs(static (ref KafkaReader item) =>
            {
                (string key, double value) = (item.Text(), BitConverter.Int64BitsToDouble(item.Int64()));
                return new QuotaValue(key, item.Bool() ? null : value);
            })));
        AlterClientQuotasRequest request = new(entries, from.Bool());
        from.EndStruct();
        return request;
    }
}

/// <summary>The result for one entity of an AlterClientQuotas request.</summary>
public sealed record AlteredQuota(IReadOnlyList<QuotaEntity> Entity, KafkaError Error, string? Reason = null);

/// <summary>The AlterClientQuotas response.</summary>
public sealed record AlterClientQuotasResponse(IReadOnlyList<AlteredQuota> Entries) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Entries, static (at, entry) =>
        {
            at.Error(entry.Error);
            at.Text(entry.Reason);
            at.Structs(entry.Entity, QuotaEntity.Write);
        });
        to.EndStruct();
    }
}
