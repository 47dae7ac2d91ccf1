using System.Text;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>Handles AUTH, and authorizes every other native command before dispatching it.</summary>
internal sealed class AuthorizingDispatcher(CommandDispatcher commands, SecurityContext security)
{
    /// <inheritdoc cref="Authorizer.RequestBytesMax"/>
    public int RequestBytesMax(ClientSession session, int limit) => security.Authorizer.RequestBytesMax(session, limit);

    public FlowControl Flow => security.Flow;

    /// <summary>Dispatches a request, or returns an authentication or authorization error.</summary>
    public ValueTask<Reply> DispatchAsync(ClientSession session, in Request request, CancellationToken left)
    {
        BrokerError? rejection = request.Admin is { } admin
            ? security.Authorizer.Authorize(session, admin, request.Topic)
            : security.Authorizer.Authorize(session, request.Kind, request.Topic, request.Group?.Group.Value);
        if (rejection is not null)
        {
            return new ValueTask<Reply>(Reply.Of(rejection));
        }

        return request.Login is { } login ? LogInAsync(session, login)
            : MovesRecords(request.Kind) ? commands.DispatchAsync(session, request, left)
            : DispatchAuditedAsync(session, request, left);
    }

    private async ValueTask<Reply> DispatchAuditedAsync(ClientSession session, Request request, CancellationToken left)
    {
        using AuditScope scope = security.Audit.Begin(session);
        return await commands.DispatchAsync(session, request, left);
    }

    private static bool MovesRecords(RequestKind kind) => kind
        is RequestKind.Put or RequestKind.Produce or RequestKind.Append or RequestKind.Get or RequestKind.Fetch or RequestKind.Read
        or RequestKind.Take or RequestKind.Receive or RequestKind.Ack or RequestKind.Release or RequestKind.Extend or RequestKind.AppendAt
        or RequestKind.Reject;

    private async ValueTask<Reply> LogInAsync(ClientSession session, LoginRequest login)
    {
        if (login.Mechanism is { } mechanism)
        {
            if (Authenticator.NeedsTls(mechanism) && !session.IsSecure)
            {
                return Reply.Error(AccessErrors.NeedsTls);
            }

            session.Login = security.Authenticator.Begin(mechanism);
            if (session.Login is null)
            {
                return Reply.Error(AccessErrors.UnknownMechanism(security.Authenticator.Mechanisms));
            }
        }

        LoginStep step = await security.Authenticator.NextAsync(session, login.Message);
        return step.State switch
        {
            LoginState.GoesOn => Reply.Entry(Encoding.ASCII.GetBytes($"{LoginWords.Continue} {Convert.ToBase64String(step.Token)}")),
            LoginState.Done => step.Token.Length == 0 ? Reply.Ok : Reply.Entry(Encoding.ASCII.GetBytes(Convert.ToBase64String(step.Token))),

            // Released clients treat every error here as fatal, but they retry after a disconnect.
            _ when session.TokenFailure is { IsTransient: true } => Reply.Disconnect,
            _ => Reply.Error(session.TokenFailure?.Message ?? AccessErrors.WrongNameOrPassword),
        };
    }
}
