using System.Security.Cryptography;
using Walrus.Security;

namespace Walrus.Broker.Security;

internal static class PasswordUsers
{
    /// <summary>Returns a user with a newly salted credential for each SCRAM mechanism.</summary>
    public static User Create(string name, string password, bool isAdministrator) => ScramMechanisms.All.Aggregate(
        new User(name) { IsAdministrator = isAdministrator },
        (user, mechanism) => user.With(ScramCredential.Of(mechanism, password, RandomNumberGenerator.GetBytes(ScramCredential.SaltBytes))));
}
