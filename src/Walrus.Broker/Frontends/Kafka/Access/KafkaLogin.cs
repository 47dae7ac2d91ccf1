using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>Handles SaslHandshake and SaslAuthenticate.</summary>
internal sealed class KafkaLogin(Authenticator authenticator)
{
    /// <summary>Performs the next SASL step. As in Kafka, a failed login closes the connection.</summary>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields is SaslHandshakeRequest handshake
        ? new ValueTask<KafkaReply>(Begin(call.Session, handshake))
        : AuthenticateAsync(call.Session, ((SaslAuthenticateRequest)call.Fields).Token);

    private KafkaReply Begin(ClientSession session, SaslHandshakeRequest request)
    {
        string[] offered = [.. authenticator.Mechanisms.Where(mechanism => session.IsSecure || !Authenticator.NeedsTls(mechanism))];
        session.Login = offered.Contains(request.Mechanism, StringComparer.Ordinal) ? authenticator.Begin(request.Mechanism) : null;
        session.SendsBareTokens = session.Login is not null && request.IsBare;
        return session.Login is null
            ? new KafkaReply(new SaslHandshakeResponse(KafkaError.UnsupportedSaslMechanism, offered)) { EndsConnection = true }
            : new KafkaReply(new SaslHandshakeResponse(KafkaError.None, offered));
    }

    private async ValueTask<KafkaReply> AuthenticateAsync(ClientSession session, ReadOnlyMemory<byte> token)
    {
        if (session.Login is null)
        {
            return new KafkaReply(new SaslAuthenticateResponse(KafkaError.IllegalSaslState, default)) { EndsConnection = true };
        }

        LoginStep step = await authenticator.NextAsync(session, token.ToArray());
        session.SendsBareTokens = session.SendsBareTokens && step.State == LoginState.GoesOn;
        if (step.State != LoginState.Failed)
        {
            return new KafkaReply(new SaslAuthenticateResponse(KafkaError.None, step.Token) { Lasts = session.Rest ?? default });
        }

        // Java clients treat every error code here as fatal, but they retry after a disconnect.
        SaslAuthenticateResponse? response = session.TokenFailure is { IsTransient: true } ? null
            : new(KafkaError.SaslAuthenticationFailed, default, session.TokenFailure?.Message ?? AccessErrors.WrongNameOrPassword);
        return new KafkaReply(response) { EndsConnection = true };
    }
}
