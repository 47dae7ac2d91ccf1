using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Hosting;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Security;

namespace Walrus.Broker;

/// <summary>A topic that an embedded broker creates at startup.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Partitions">The number of partitions, from 1 to 1,024.</param>
public sealed record WalrusTopic(string Name, int Partitions = 1);

/// <summary>A user that an embedded broker creates at startup. It can log in with PLAIN or SCRAM, and has no grants at first.</summary>
/// <param name="name">The user's name.</param>
/// <param name="password">The user's password.</param>
public sealed class WalrusUser(string name, string password)
{
    /// <summary>The user's name.</summary>
    public string Name => name;

    /// <summary>The user's password.</summary>
    public string Password => password;

    /// <summary>Whether the user may do everything without grants.</summary>
    public bool IsAdministrator { get; init; }
}

/// <summary>The topics and users of <see cref="WalrusBrokerOptions"/>.</summary>
internal static class InitialResources
{
    /// <summary>Creates the missing ones, and leaves existing ones unchanged.</summary>
    /// <exception cref="InvalidOperationException">The cluster has rejected a topic or a user.</exception>
    public static async Task CreateAsync(NodeHost host, WalrusBrokerOptions options, CancellationToken cancellationToken)
    {
        if (options.Topics.Count + options.Users.Count == 0)
        {
            return;
        }

        BrokerServices services = host.Services.GetRequiredService<Lazy<BrokerServices>>().Value;
        foreach (WalrusTopic topic in options.Topics)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Check($"topic '{topic.Name}'", await services.Log.Topics.EnsureAsync(new TopicName(topic.Name), topic.Partitions));
        }

        foreach (WalrusUser wanted in options.Users)
        {
            cancellationToken.ThrowIfCancellationRequested();
            SetUser change = new(PasswordUsers.Create(wanted.Name, wanted.Password, wanted.IsAdministrator));
            Check(
                $"user '{wanted.Name}'",
                await services.Access.UpdateAsync(session: null, state => state.Access.Users.ContainsKey(wanted.Name) ? [] : [change]));
        }
    }

    private static void Check(string resource, BrokerError? error)
    {
        if (error is not null)
        {
            throw new InvalidOperationException($"The {resource} could not be created: {error.Message}");
        }
    }
}
