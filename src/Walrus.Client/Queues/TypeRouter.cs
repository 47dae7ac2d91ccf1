using System.Text.Json;

namespace Walrus.Client;

/// <summary>A handler for one type of value. <paramref name="Names"/> is null if that type is not stored as JSON.</summary>
internal sealed record TypedHandler(Type Type, JsonTypeNames? Names, DeliveryHandler HandleAsync);

/// <summary>Passes each record of a queue to the most specific handler for the type that the record names. Thread-safe.</summary>
internal sealed class TypeRouter
{
    private readonly IReadOnlyList<TypedHandler> _handlers;
    private readonly ConsumerSettings _settings;
    private readonly JsonTypeNames _names;
    private readonly Type _base;

    private TypeRouter(IReadOnlyList<TypedHandler> handlers, ConsumerSettings settings, JsonTypeNames names, Type baseType)
    {
        _handlers = handlers;
        _settings = settings;
        _names = names;
        _base = baseType;
    }

    /// <summary>Returns one handler for all types. Throws if a record would not show which of the handlers it is for.</summary>
    public static DeliveryHandler Combine(IReadOnlyList<TypedHandler> handlers, ConsumerSettings settings)
    {
        if (handlers is [var only])
        {
            return only.HandleAsync;
        }

        if (handlers[0].Names is { } names && handlers.All(static handler => handler.Names is not null))
        {
            foreach (IGrouping<Type, JsonTypeName> family in names.All.GroupBy(static named => named.Base))
            {
                if (handlers.All(handler => IsListed(handler.Type, family)))
                {
                    return new TypeRouter(handlers, settings, names.ListedBy(family.Key), family.Key).RouteAsync;
                }
            }
        }

        throw new InvalidOperationException(
            $"Topic {settings.Topic} has handlers for {string.Join(" and ", handlers.Select(static handler => handler.Type.Name))} in "
                + $"group {settings.Group}, but a record does not name its type. Store them as JSON, and give them a base type that lists "
                + "each with [JsonDerivedType(typeof(TYPE), \"NAME\")].");

        static bool IsListed(Type type, IGrouping<Type, JsonTypeName> family) =>
            type.IsAssignableTo(family.Key) && family.Any(named => named.Type.IsAssignableTo(type));
    }

    /// <summary>Decides the outcome of a record whose value no handler can take. Returns true if it is skipped.</summary>
    public static bool SkipOrReject(RecordDeserializationException invalid, HandlerDecision decision, ConsumerSettings settings)
    {
        bool isSkipped = settings.SkipsUnhandledTypes && invalid.InnerException is UnhandledTypeException;
        decision.TryMake(isSkipped ? new(DeliveryOutcome.Accept) : new HandlerResult(DeliveryOutcome.Reject, invalid.Message));
        return isSkipped;
    }

    private Task RouteAsync(Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken)
    {
        TypedHandler handler;
        try
        {
            handler = Choose(delivery.Data.Value);
        }
        catch (JsonException cause)
        {
            RecordDeserializationException invalid = new(delivery.Topic, new(delivery.Partition, delivery.Offset), _base, cause);
            return SkipOrReject(invalid, decision, _settings) ? Task.CompletedTask : throw invalid;
        }

        return handler.HandleAsync(delivery, decision, cancellationToken);
    }

    private TypedHandler Choose(ReadOnlyMemory<byte>? value)
    {
        if (value is not { } json)
        {
            return HandlerOf(_base) ?? throw new UnhandledTypeException($"A tombstone needs a handler for {_base.Name}.");
        }

        if (_names.Find(json.Span) is { } named)
        {
            return HandlerOf(named.Type) ?? throw UnhandledTypeException.WithoutHandler(named);
        }

        // Such a record is never skipped, because it may be meant for one of the handlers.
        return HandlerOf(_base) ?? throw new JsonException($"The record has no {_names.All[0].Property}, so its handler is unknown.");
    }

    private TypedHandler? HandlerOf(Type type)
    {
        TypedHandler? best = null;
        foreach (TypedHandler handler in _handlers)
        {
            if (type.IsAssignableTo(handler.Type) && (best is null || handler.Type.IsAssignableTo(best.Type)))
            {
                best = handler;
            }
        }

        return best;
    }
}
