using System.Text;
using Walrus.Broker.Security;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands of a node behind their gate: what connections ask.</summary>
internal sealed class AuthorizingDispatcher(CommandDispatcher commands, SecurityContext door)
{
    /// <inheritdoc cref="Authorizer.RequestBytesMax"/>
    public int RequestBytesMax(ClientSession session, int limit) => door.Gate.RequestBytesMax(session, limit);

    public FlowControl Flow => door.Flow;

    /// <summary>Carries out a request of a client, or says why it may not have it.</summary>
    public ValueTask<Reply> DispatchAsync(ClientSession session, in Request request, CancellationToken left)
    {
        if (door.Gate.Authorize(session, request.Kind, request.Topic, request.Group?.Group) is { } refusal)
        {
            return new ValueTask<Reply>(Reply.Of(refusal));
        }

        return request.Login is { } login ? LogInAsync(session, login) : commands.DispatchAsync(session, request, left);
    }

    private async ValueTask<Reply> LogInAsync(ClientSession session, LoginRequest login)
    {
        if (login.Mechanism is { } mechanism)
        {
            if (Authenticator.NeedsTls(mechanism) && !session.IsSecure)
            {
                return Reply.Error(AccessErrors.NeedsTls);
            }

            session.Login = door.Desk.Begin(mechanism);
            if (session.Login is null)
            {
                return Reply.Error(AccessErrors.UnknownMechanism(door.Desk.Mechanisms));
            }
        }

        LoginStep step = await door.Desk.NextAsync(session, login.Message);
        return step.State switch
        {
            LoginState.GoesOn => Reply.Entry(Encoding.ASCII.GetBytes($"{LoginWords.Continue} {Convert.ToBase64String(step.Token)}")),
            LoginState.Done => step.Token.Length == 0 ? Reply.Ok : Reply.Entry(Encoding.ASCII.GetBytes(Convert.ToBase64String(step.Token))),
            _ => Reply.Error(AccessErrors.WrongNameOrPassword),
        };
    }
}
