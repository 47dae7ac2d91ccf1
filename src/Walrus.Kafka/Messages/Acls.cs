namespace Walrus.Kafka;

/// <summary>An ACL binding with Kafka's wire codes. The principal has the form <c>User:name</c>.</summary>
public readonly record struct AclEntry(
    sbyte Resource, string Name, sbyte Pattern, string Principal, string Host, sbyte Operation, sbyte Permission)
{
    /// <summary>The DENY permission type.</summary>
    public const sbyte Deny = 2;

    /// <summary>The ALLOW permission type.</summary>
    public const sbyte Allow = 3;

    internal static AclEntry Read(ref KafkaReader from) =>
        new(from.Int8(), from.Text(), from.Int8(), from.Text(), from.Text(), from.Int8(), from.Int8());
}

/// <summary>An ACL binding filter. Null and <see cref="Any"/> match every value.</summary>
public readonly record struct AclFilter(
    sbyte Resource, string? Name, sbyte Pattern, string? Principal, string? Host, sbyte Operation, sbyte Permission)
{
    /// <summary>The filter code that matches every value.</summary>
    public const sbyte Any = 1;

    /// <summary>The MATCH pattern type: selects all literal, wildcard and prefixed ACLs that apply to the name.</summary>
    public const sbyte Match = 2;

    internal static AclFilter Read(ref KafkaReader from) =>
        new(from.Int8(), from.NullableText(), from.Int8(), from.NullableText(), from.NullableText(), from.Int8(), from.Int8());
}

/// <summary>The DescribeAcls request (API key 29).</summary>
public sealed record DescribeAclsRequest(AclFilter Filter)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeAclsRequest Read(ref KafkaReader from)
    {
        DescribeAclsRequest request = new(AclFilter.Read(ref from));
        from.EndStruct();
        return request;
    }
}

/// <summary>The DescribeAcls response.</summary>
public sealed record DescribeAclsResponse(KafkaError Error, IReadOnlyList<AclEntry> Entries) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Text(null);
        to.Structs([.. Entries.GroupBy(entry => (entry.Resource, entry.Name, entry.Pattern))], static (at, resource) =>
        {
            at.Int8(resource.Key.Resource);
            at.Text(resource.Key.Name);
            at.Int8(resource.Key.Pattern);
            at.Structs([.. resource], static (inner, entry) =>
            {
                inner.Text(entry.Principal);
                inner.Text(entry.Host);
                inner.Int8(entry.Operation);
                inner.Int8(entry.Permission);
            });
        });
        to.EndStruct();
    }
}

/// <summary>The CreateAcls request (API key 30).</summary>
public sealed record CreateAclsRequest(IReadOnlyList<AclEntry> Entries)
{
    /// <summary>Decodes the request body.</summary>
    public static CreateAclsRequest Read(ref KafkaReader from)
    {
        CreateAclsRequest request = new(from.Structs(AclEntry.Read));
        from.EndStruct();
        return request;
    }
}

/// <summary>The CreateAcls response.</summary>
public sealed record CreateAclsResponse(IReadOnlyList<(KafkaError Error, string? Reason)> Results) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Results, static (at, result) =>
        {
            at.Error(result.Error);
            at.Text(result.Reason);
        });
        to.EndStruct();
    }
}

/// <summary>The DeleteAcls request (API key 31).</summary>
public sealed record DeleteAclsRequest(IReadOnlyList<AclFilter> Filters)
{
    /// <summary>Decodes the request body.</summary>
    public static DeleteAclsRequest Read(ref KafkaReader from)
    {
        DeleteAclsRequest request = new(from.Structs(AclFilter.Read));
        from.EndStruct();
        return request;
    }
}

/// <summary>The DeleteAcls response. It lists the deleted ACLs for each filter.</summary>
public sealed record DeleteAclsResponse(IReadOnlyList<(KafkaError Error, IReadOnlyList<AclEntry> Entries)> Results) : IKafkaResponse
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Results, static (at, result) =>
        {
            at.Error(result.Error);
            at.Text(null);
            at.Structs(result.Entries, static (inner, entry) =>
            {
                inner.Error(KafkaError.None);
                inner.Text(null);
                inner.Int8(entry.Resource);
                inner.Text(entry.Name);
                inner.Int8(entry.Pattern);
                inner.Text(entry.Principal);
                inner.Text(entry.Host);
                inner.Int8(entry.Operation);
                inner.Int8(entry.Permission);
            });
        });
        to.EndStruct();
    }
}
