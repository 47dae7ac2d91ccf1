using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Broker.Security;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Security;

namespace Walrus.Broker.Node.Joining;

/// <summary>The result of authorizing a registration.</summary>
/// <param name="Rejection">The problem and its fix. Null if the node may register.</param>
/// <param name="LoginToken">The server's SCRAM challenge, if the login needs a second request.</param>
internal readonly record struct JoinAuthorization(string? Rejection, byte[]? LoginToken = null);

/// <summary>
/// Decides who may register a node. Over TLS, the certificate must name the node. Without TLS, a cluster that requires logins needs an
/// administrator's password. No state is kept for a login in progress, so unauthenticated peers cannot fill a table of pending logins.
/// </summary>
/// <param name="key">Random bytes that only this process knows.</param>
internal sealed class JoinAuthorizer(byte[] key)
{
    private const string NeedsCredential =
        "the cluster requires a credential to join; pass an administrator's password with --admin-password-file (and --admin-user)";

    private const string WrongCredential =
        "the user name or password is wrong, or the user is not an administrator; check --admin-password-file and --admin-user";

    /// <summary>True if the sender may learn the ids and addresses of the members.</summary>
    public static bool MayListMembers(ClusterMetadata state, JoinRequest request) =>
        state.Access.Mode == AccessMode.Open
        || state.PeerAuthentication is not { IsRequired: true } authentication
        || authentication.FindSigner(JoinRequest.MemberLabel, request.MemberToken) is not null;

    public JoinAuthorization Authorize(AccessTable access, in PeerMessage sender, JoinRegistration registration, JoinLogin? login)
    {
        if (sender.Certificate is not null)
        {
            return new JoinAuthorization(sender.HasCertificateOf(new NodeId(registration.Node))
                ? null
                : $"the joining node's certificate lacks the DNS name walrus-node-{registration.Node}; "
                    + $"start the node with its own certificate");
        }

        return access.Mode == AccessMode.Open ? new JoinAuthorization(null)
            : login is null ? new JoinAuthorization(NeedsCredential)
            : LogIn(access, registration, login);
    }

    private JoinAuthorization LogIn(AccessTable access, JoinRegistration registration, JoinLogin login)
    {
        // The SCRAM server nonce is derived from the registration, so a replayed login cannot register any other node, store or address.
        byte[] signed = [.. JsonSerializer.SerializeToUtf8Bytes(registration, JoinJson.Default.JoinRegistration), .. login.First];
        string nonce = Convert.ToHexString(HMACSHA256.HashData(key, signed));
        ScramServer server =
            new(login.Mechanism, (user, kind) => PasswordUsers.FindCredential(access, user, kind), nonce, SHA256.HashData(key));
        LoginStep step = server.Next(login.First);
        if (step.State == LoginState.GoesOn && login.Final is not null)
        {
            step = server.Next(login.Final);
        }

        return step.State switch
        {
            LoginState.GoesOn => new JoinAuthorization(NeedsCredential, step.Token),
            LoginState.Done when access.Users[step.User!].IsAdministrator => new JoinAuthorization(null),
            _ => new JoinAuthorization(WrongCredential),
        };
    }
}
