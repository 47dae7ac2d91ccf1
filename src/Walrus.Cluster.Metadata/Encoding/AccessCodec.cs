using System.Collections.Immutable;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes users and grants in commands and snapshots.</summary>
internal static class AccessCodec
{
    private const int ScramMechanismsMax = 2;
    private const int KeyBytesMax = 64;
    private const byte DeniedBit = 1;
    private const byte GroupBit = 2;
    private const byte AdministratorBit = 1;
    private const int LoginByShift = 1;
    private const byte UserFlagsMax = ((byte)LoginBy.Token << LoginByShift) | AdministratorBit;

    /// <summary>
    /// A flag in the access table's encoded mode byte. It is set when a list of revocations follows the grants, which is possible only from
    /// format level 2.
    /// </summary>
    private const int HasRevocations = 0x80;

    private enum ChangeKind : byte
    {
        SetUser = 1,
        DropUser = 2,
        AddGrant = 3,
        DropGrant = 4,
        SetMode = 5,
        RevokeUser = 6,
    }

    public static MetadataWriter Write(this MetadataWriter into, ChangeAccess command) =>
        into.Number(command.Expected).List(command.Changes, Write);

    public static ChangeAccess ReadChangeAccess(this ref MetadataReader from) =>
        new(from.Number(), from.List(AccessChange.ChangesMax, ReadChange));

    public static void Write(this MetadataWriter into, AccessTable table)
    {
        into.Byte((byte)((int)table.Mode | (table.Revocations.IsEmpty ? 0 : HasRevocations)));
        into.Number(table.Version);
        into.List(table.Users.Values, Write);
        into.List(table.Grants, Write);
        if (!table.Revocations.IsEmpty)
        {
            into.List(table.Revocations, static (to, entry) => to.Name(entry.Key).Number(entry.Value));
        }
    }

    public static AccessTable ReadAccess(this ref MetadataReader from)
    {
        byte mode = from.Byte();
        AccessTable table = AccessTable.Empty with { Mode = (AccessMode)(mode & ~HasRevocations), Version = from.Number() };
        ImmutableArray<User> users = from.List(AccessTable.UsersMax, ReadUser);
        ImmutableArray<Grant> grants = from.List(AccessTable.GrantsMax, ReadGrant);
        table = table with
        {
            Users = table.Users.SetItems(users.Select(static user => KeyValuePair.Create(user.Name, user))),
            Grants = table.Grants.Union(grants),
        };
        if ((mode & HasRevocations) != 0)
        {
            ImmutableArray<KeyValuePair<string, long>> revocations =
                from.List(AccessTable.RevocationsMax, static (ref MetadataReader at) => KeyValuePair.Create(at.Name(), at.Number()));
            table = table with { Revocations = table.Revocations.SetItems(revocations) };
            from.Require(!revocations.IsEmpty && table.Revocations.SequenceEqual(revocations));
        }

        return from.Checked(table, table.Users.Count == users.Length && table.Grants.Count == grants.Length);
    }

    private static MetadataWriter Write(MetadataWriter into, AccessChange change) => change switch
    {
        SetUser set => into.Byte((byte)ChangeKind.SetUser).Write(set.User),
        DropUser drop => into.Byte((byte)ChangeKind.DropUser).Name(drop.Name),
        RevokeUser revoke => into.Byte((byte)ChangeKind.RevokeUser).Name(revoke.Name),
        AddGrant add => into.Byte((byte)ChangeKind.AddGrant).Write(add.Grant),
        DropGrant drop => into.Byte((byte)ChangeKind.DropGrant).Write(drop.Grant),
        SetMode set => into.Byte((byte)ChangeKind.SetMode).Byte((byte)set.Mode),
        _ => into,
    };

    private static AccessChange ReadChange(ref MetadataReader from) => (ChangeKind)from.Byte() switch
    {
        ChangeKind.SetUser => new SetUser(ReadUser(ref from)),
        ChangeKind.DropUser => new DropUser(from.Name()),
        ChangeKind.RevokeUser => new RevokeUser(from.Name()),
        ChangeKind.AddGrant => new AddGrant(ReadGrant(ref from)),
        ChangeKind.DropGrant => new DropGrant(ReadGrant(ref from)),
        ChangeKind.SetMode => new SetMode((AccessMode)from.Byte()),
        _ => from.Checked(new SetMode(default), isSound: false),
    };

    private static MetadataWriter Write(this MetadataWriter into, User user) => into
        .Name(user.Name)
        .Byte((byte)(((int)user.LoginBy << LoginByShift) | (user.IsAdministrator ? AdministratorBit : 0)))
        .Number(user.SentBytesMax ?? 0)
        .Number(user.ReceivedBytesMax ?? 0)
        .List(user.Credentials, Write);

    private static User ReadUser(ref MetadataReader from)
    {
        string name = from.Name();
        int flags = from.Byte(UserFlagsMax);
        return new User(name)
        {
            IsAdministrator = (flags & AdministratorBit) != 0,
            LoginBy = (LoginBy)(flags >> LoginByShift),
            SentBytesMax = from.Number() is > 0 and var sent ? sent : null,
            ReceivedBytesMax = from.Number() is > 0 and var received ? received : null,
            Credentials = from.List(ScramMechanismsMax, ReadCredential),
        };
    }

    private static MetadataWriter Write(MetadataWriter into, ScramCredential credential) => into
        .Byte((byte)credential.Mechanism)
        .Number(credential.Iterations)
        .Blob(credential.Salt.AsSpan())
        .Blob(credential.StoredKey.AsSpan())
        .Blob(credential.ServerKey.AsSpan());

    private static ScramCredential ReadCredential(ref MetadataReader from) => new(
        (ScramMechanism)from.Byte(),
        from.Number(ScramCredential.PasswordIterationsMax),
        [.. from.Blob(ScramCredential.SaltBytesMax)],
        [.. from.Blob(KeyBytesMax)],
        [.. from.Blob(KeyBytesMax)]);

    private static MetadataWriter Write(this MetadataWriter into, Grant grant) => into
        .Name(grant.User)
        .Name(grant.Host)
        .Byte((byte)grant.Resource)
        .Name(grant.Name)
        .Byte((byte)grant.Pattern)
        .Byte((byte)grant.Operation)
        .Byte((byte)((grant.IsDenied ? DeniedBit : 0) | (grant.IsGroup ? GroupBit : 0)));

    private static Grant ReadGrant(ref MetadataReader from)
    {
        Grant grant = new(
            from.Name(), from.Name(), (ResourceKind)from.Byte(), from.Name(), (NamePattern)from.Byte(), (Operation)from.Byte(), false);
        int flags = from.Byte(DeniedBit | GroupBit);
        return grant with { IsDenied = (flags & DeniedBit) != 0, IsGroup = (flags & GroupBit) != 0 };
    }
}
