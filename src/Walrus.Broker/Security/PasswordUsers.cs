using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Walrus.Security;

namespace Walrus.Broker.Security;

internal static class PasswordUsers
{
    private static readonly ConditionalWeakTable<ScramCredential, StrongBox<bool>> Checked = [];

    /// <summary>Whether a credential was derived from the empty password. The first check of a credential takes milliseconds.</summary>
    public static bool IsEmpty(ScramCredential credential) =>
        Checked.GetValue(credential, static credential => new StrongBox<bool>(credential.Matches(""))).Value;

    /// <summary>Returns null also for an empty password, which an early release could store.</summary>
    public static ScramCredential? FindCredential(AccessTable table, string user, ScramMechanism mechanism) =>
        table.FindCredential(user, mechanism) is { } credential && !IsEmpty(credential) ? credential : null;

    /// <summary>Returns a user with a newly salted credential for each SCRAM mechanism.</summary>
    public static User Create(string name, string password, bool isAdministrator) => ScramMechanisms.All.Aggregate(
        new User(name) { IsAdministrator = isAdministrator },
        (user, mechanism) => user.With(ScramCredential.Of(mechanism, password, RandomNumberGenerator.GetBytes(ScramCredential.SaltBytes))));
}
