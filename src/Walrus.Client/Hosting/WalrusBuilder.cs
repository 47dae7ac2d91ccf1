using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Hosting;

namespace Walrus.Client;

/// <summary>Adds handlers and serializers after <c>AddWalrus</c>.</summary>
public sealed class WalrusBuilder
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    internal WalrusBuilder(IServiceCollection services) => Services = services;

    /// <summary>The application's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Runs a handler on a queue for as long as the host runs.</summary>
    /// <remarks>
    /// A topic and group can have one handler for each type. These handlers share one queue, its options and its key order.
    /// </remarks>
    /// <typeparam name="TValue">The type of the records' values.</typeparam>
    /// <typeparam name="THandler">The handler. It is registered as scoped, unless it is already registered.</typeparam>
    /// <param name="topic">The topic.</param>
    /// <param name="group">The group, which all instances of the application share.</param>
    /// <param name="configure">Changes the options, which are named <c>TOPIC/GROUP</c>.</param>
    /// <exception cref="InvalidOperationException">The topic already has a handler for this type in this group.</exception>
    public WalrusBuilder AddQueueHandler<TValue, [DynamicallyAccessedMembers(Constructors)] THandler>(
        string topic, string group, Action<QueueOptions>? configure = null)
        where THandler : class, IRecordHandler<TValue>
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(group);
        HostedQueue queue = FindOrAddQueue(new TopicName(topic), QueueConsumer.ParseGroup(group));
        queue.Add<TValue, THandler>();
        Services.TryAddScoped<THandler>();
        Services.AddOptions<QueueOptions>(queue.Name).Configure(options => configure?.Invoke(options)).ValidateOnStart();
        return this;
    }

    /// <inheritdoc cref="AddQueueHandler{TValue, THandler}(string, string, Action{QueueOptions})"/>
    /// <param name="topic">The topic.</param>
    /// <param name="group">The group, which all instances of the application share.</param>
    /// <param name="configuration">A section whose keys are properties of <see cref="QueueOptions"/>.</param>
    /// <param name="configure">Changes the options after the section is read.</param>
    public WalrusBuilder AddQueueHandler<TValue, [DynamicallyAccessedMembers(Constructors)] THandler>(
        string topic, string group, IConfiguration configuration, Action<QueueOptions>? configure = null)
        where THandler : class, IRecordHandler<TValue>
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return AddQueueHandler<TValue, THandler>(topic, group, options =>
        {
            if (configuration is IConfigurationSection section && !section.Exists())
            {
                throw new InvalidOperationException($"The configuration section {section.Path} is missing or empty. Check its name.");
            }

            OptionsBinding.Bind(configuration, options);
            configure?.Invoke(options);
        });
    }

    /// <summary>Adds source-generated JSON metadata, which Native AOT needs. <see cref="WalrusOptions.Json"/> still applies.</summary>
    public WalrusBuilder AddJsonContext(JsonSerializerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        Services.PostConfigure<WalrusOptions>(options =>
            options.Json = new(options.Json) { TypeInfoResolver = JsonTypeInfoResolver.Combine(context, options.Json.TypeInfoResolver) });
        return this;
    }

    /// <inheritdoc cref="WalrusOptions.AddSerializer"/>
    public WalrusBuilder AddSerializer<T>(IRecordSerializer<T> serializer)
    {
        ArgumentNullException.ThrowIfNull(serializer);
        Services.Configure<WalrusOptions>(options => options.AddSerializer(serializer));
        return this;
    }

    /// <summary>Uses a singleton from the container to serialize values of exactly the type <typeparamref name="TValue"/>.</summary>
    public WalrusBuilder AddSerializer<TValue, [DynamicallyAccessedMembers(Constructors)] TSerializer>()
        where TSerializer : class, IRecordSerializer<TValue>
    {
        Services.TryAddSingleton<TSerializer>();
        Services.AddOptions<WalrusOptions>().Configure<TSerializer>(static (options, serializer) => options.AddSerializer(serializer));
        return this;
    }

    private HostedQueue FindOrAddQueue(TopicName topic, CursorName group)
    {
        HostedQueue added = new(topic.Value, group.Value);
        HostedQueue? existing = Services.Where(static service => service.ServiceType == typeof(HostedQueue))
            .Select(static service => (HostedQueue)service.ImplementationInstance!)
            .FirstOrDefault(queue => queue.Name == added.Name);
        if (existing is not null)
        {
            return existing;
        }

        Services.AddSingleton(added).AddSingleton<IHostedService>(added.CreateConsumer);
        return added;
    }
}
