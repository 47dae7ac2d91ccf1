namespace Walrus.Kafka;

/// <summary>The DescribeUserScramCredentials request (API key 50). A null or empty list requests all users.</summary>
public sealed record DescribeScramUsersRequest(IReadOnlyList<string>? Users)
{
    /// <summary>Decodes the request body.</summary>
    public static DescribeScramUsersRequest Read(ref KafkaReader from)
    {
        DescribeScramUsersRequest request = new(from.NullableStructs(static (ref KafkaReader at) => at.Text()));
        from.EndStruct();
        return request;
    }
}

/// <summary>The mechanisms and iteration counts of one user's SCRAM credentials.</summary>
public sealed record ScramUser(string User, KafkaError Error, IReadOnlyList<(sbyte Mechanism, int Iterations)> Credentials);

/// <summary>The DescribeUserScramCredentials response.</summary>
public sealed record DescribeScramUsersResponse(KafkaError Error, IReadOnlyList<ScramUser> Users) : IKafkaResponse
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

/// <summary>A SCRAM credential to delete.</summary>
public readonly record struct ScramDeletion(string User, sbyte Mechanism);

/// <summary>A SCRAM credential to create or replace. <c>Stretched</c> is the salted password that the client derived with PBKDF2.</summary>
public readonly record struct ScramUpsertion(
    string User, sbyte Mechanism, int Iterations, ReadOnlyMemory<byte> Salt, ReadOnlyMemory<byte> Stretched);

/// <summary>The AlterUserScramCredentials request (API key 51).</summary>
public sealed record AlterScramUsersRequest(IReadOnlyList<ScramDeletion> Deletions, IReadOnlyList<ScramUpsertion> Upsertions)
{
    /// <summary>Decodes the request body.</summary>
    public static AlterScramUsersRequest Read(ref KafkaReader from)
    {
        AlterScramUsersRequest request = new(
            from.Structs(static (ref KafkaReader at) => new ScramDeletion(at.Text(), at.Int8())),
            from.Structs(static (ref KafkaReader at) => new ScramUpsertion(at.Text(), at.Int8(), at.Int32(), at.Bytes(), at.Bytes())));
        from.EndStruct();
        return request;
    }
}

/// <summary>The AlterUserScramCredentials response.</summary>
public sealed record AlterScramUsersResponse(IReadOnlyList<(string User, KafkaError Error, string? Reason)> Users) : IKafkaResponse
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
