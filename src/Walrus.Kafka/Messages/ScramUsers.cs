namespace Walrus.Kafka;

/// <summary>DescribeUserScramCredentials (50).</summary>
/// <param name="Users">Null or empty for all.</param>
public sealed record DescribeScramUsersRequest(IReadOnlyList<string>? Users)
{
    /// <summary>Reads the fields.</summary>
    public static DescribeScramUsersRequest Read(ref KafkaReader from)
    {
        DescribeScramUsersRequest request = new(from.NullableStructs(static (ref KafkaReader at) => at.Text()));
        from.EndStruct();
        return request;
    }
}

/// <summary>How a user can log in with its password.</summary>
/// <param name="User">The name.</param>
/// <param name="Error">None when there are keys.</param>
/// <param name="Credentials">Mechanism and rounds of each.</param>
public sealed record ScramUser(string User, KafkaError Error, IReadOnlyList<(sbyte Mechanism, int Iterations)> Credentials);

/// <summary>The answer to DescribeUserScramCredentials.</summary>
/// <param name="Error">None when it was done.</param>
/// <param name="Users">One for each that was asked for.</param>
public sealed record DescribeScramUsersAnswer(KafkaError Error, IReadOnlyList<ScramUser> Users) : IKafkaAnswer
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Error(Error);
        to.Text(null);
        to.Structs(Users, static (at, user) =>
        {
            at.Text(user.User);
            at.Error(user.Error);
            at.Text(null);
            at.Structs(user.Credentials, static (inner, credential) =>
            {
                inner.Int8(credential.Mechanism);
                inner.Int32(credential.Iterations);
            });
        });
        to.EndStruct();
    }
}

/// <summary>Keys of a password that go.</summary>
/// <param name="User">The name.</param>
/// <param name="Mechanism">Of which mechanism.</param>
public readonly record struct ScramDeletion(string User, sbyte Mechanism);

/// <summary>A new password, as the client has stretched it.</summary>
/// <param name="User">The name.</param>
/// <param name="Mechanism">For which mechanism.</param>
/// <param name="Iterations">Rounds of PBKDF2.</param>
/// <param name="Salt">Random bytes.</param>
/// <param name="Stretched">What PBKDF2 made of the password.</param>
public readonly record struct ScramUpsertion(string User, sbyte Mechanism, int Iterations, ReadOnlyMemory<byte> Salt, ReadOnlyMemory<byte> Stretched);

/// <summary>AlterUserScramCredentials (51).</summary>
/// <param name="Deletions">What goes.</param>
/// <param name="Upsertions">What is made or replaced.</param>
public sealed record AlterScramUsersRequest(IReadOnlyList<ScramDeletion> Deletions, IReadOnlyList<ScramUpsertion> Upsertions)
{
    /// <summary>Reads the fields.</summary>
    public static AlterScramUsersRequest Read(ref KafkaReader from)
    {
        AlterScramUsersRequest request = new(
            from.Structs(static (ref KafkaReader at) => new ScramDeletion(at.Text(), at.Int8())),
            from.Structs(static (ref KafkaReader at) => new ScramUpsertion(at.Text(), at.Int8(), at.Int32(), at.Bytes(), at.Bytes())));
        from.EndStruct();
        return request;
    }
}

/// <summary>The answer to AlterUserScramCredentials.</summary>
/// <param name="Users">One for each user that was named.</param>
public sealed record AlterScramUsersAnswer(IReadOnlyList<(string User, KafkaError Error, string? Reason)> Users) : IKafkaAnswer
{
    /// <inheritdoc/>
    public void Write(KafkaWriter to)
    {
        to.Int32(0);
        to.Structs(Users, static (at, user) =>
        {
            at.Text(user.User);
            at.Error(user.Error);
            at.Text(user.Reason);
        });
        to.EndStruct();
    }
}
