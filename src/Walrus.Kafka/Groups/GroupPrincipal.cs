namespace Walrus.Kafka.Groups;

/// <summary>
/// The authenticated identity of a member. Its subscription regex matches only the topics that this identity may describe. <c>Subject</c>
/// is the subject of the client certificate, if any.
/// </summary>
public sealed record GroupPrincipal(string User, string? Subject, string Host)
{
    /// <summary>Precedes the groups in the encoding. No user has this name.</summary>
    private const string GroupsMarker = "";

    /// <summary>The groups of the client's token that grants name, or null.</summary>
    public IReadOnlySet<string>? TokenGroups { get; init; }

    /// <summary>Decodes a principal, or null.</summary>
    public static GroupPrincipal? Read(ref KafkaReader from)
    {
        string? user = from.NullableText();
        HashSet<string>? groups = user == GroupsMarker ? [.. from.Values(static (ref KafkaReader at) => at.Text())] : null;
        return user is null ? null : new(groups is null ? user : from.Text(), from.NullableText(), from.Text()) { TokenGroups = groups };
    }

    /// <summary>Encodes a principal, or null.</summary>
    public static void Write(KafkaWriter to, GroupPrincipal? principal)
    {
        if (principal?.TokenGroups is { } groups)
        {
            to.Text(GroupsMarker);
            to.Values(groups.Order(StringComparer.Ordinal).ToArray(), static (at, group) => at.Text(group));
        }

        to.Text(principal?.User);
        if (principal is not null)
        {
            to.Text(principal.Subject);
            to.Text(principal.Host);
        }
    }

    /// <inheritdoc/>
    public bool Equals(GroupPrincipal? other) => other is not null && (User, Subject, Host) == (other.User, other.Subject, other.Host)
        && (other.TokenGroups is null ? TokenGroups is null : TokenGroups?.SetEquals(other.TokenGroups) == true);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(User, Subject, Host);
}
