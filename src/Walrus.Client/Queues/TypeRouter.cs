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
    private readonly Type? _base;

    private TypeRouter(IReadOnlyList<TypedHandler> handlers, ConsumerSettings settings, JsonTypeNames names, Type? baseType)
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

        if (handlers.FirstOrDefault(static handler => handler.Names is not { Classes.Count: > 0 }) is { } nameless)
        {
            throw new InvalidOperationException(
                $"Topic {settings.Topic} has several handlers in group {settings.Group}, but a record does not name the type "
                    + $"{nameless.Type.Name}. Give each handler a class of your own that is stored as JSON, or its own group.");
        }

        JsonTypeNames[] all = [.. handlers.Select(static handler => handler.Names!)];
        IEnumerable<Type> bases = all[0].All.Select(static named => named.Base).Concat(handlers.Select(static handler => handler.Type));
        Type? baseType = bases.FirstOrDefault(one => handlers.All(handler => handler.Type.IsAssignableTo(one)));
        JsonTypeNames names = JsonTypeNames.Join(all, baseType);
        RequireDistinctNames(names, settings);
        return new TypeRouter(handlers, settings, names, baseType).RouteAsync;
    }

    /// <summary>Decides the outcome of a record whose value no handler can take. Returns true if it is skipped.</summary>
    /// <remarks>An unknown type gets no outcome here. It fails like a handler, so that a newer instance can get the record.</remarks>
    public static bool SkipOrReject(RecordDeserializationException invalid, HandlerDecision decision, ConsumerSettings settings)
    {
        bool isUnknown = invalid.InnerException is UnhandledTypeException { UnknownName: not null };
        if (isUnknown ? settings.SkipsUnknownTypes : settings.SkipsUnhandledTypes && invalid.InnerException is UnhandledTypeException)
        {
            decision.TryMake(DeliveryOutcome.Accept);
            return true;
        }

        if (!isUnknown)
        {
            decision.TryMake(DeliveryOutcome.Reject, invalid.Message);
        }

        return false;
    }

    private static void RequireDistinctNames(JsonTypeNames names, ConsumerSettings settings)
    {
        IEnumerable<JsonTypeName> unlisted = names.Classes.Where(named => !names.All.Any(listed => listed.Type == named.Type));
        ILookup<string, JsonTypeName> byName = unlisted.ToLookup(static named => named.Name, StringComparer.Ordinal);
        if (byName.FirstOrDefault(static same => same.Count() > 1) is { } twins)
        {
            throw new InvalidOperationException(
                $"Topic {settings.Topic} has handlers for {string.Join(" and ", twins.Select(static named => named.Type.FullName))} in "
                    + $"group {settings.Group}, but both have the name '{twins.Key}'. Rename one of the classes.");
        }
    }

    private Task RouteAsync(Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken)
    {
        TypedHandler handler;
        try
        {
            handler = Choose(delivery.Data);
        }
        catch (JsonException cause)
        {
            RecordPosition position = new(delivery.Partition, delivery.Offset);
            RecordDeserializationException invalid = new(delivery.Topic, position, _base ?? _handlers[0].Type, cause);
            return SkipOrReject(invalid, decision, _settings) ? Task.CompletedTask : throw invalid;
        }

        return handler.HandleAsync(delivery, decision, cancellationToken);
    }

    private TypedHandler Choose(EntryData data)
    {
        if (data.Value is not { } json)
        {
            return HandlerOf(_base) ?? throw new UnhandledTypeException("A tombstone needs a handler for the base type of all others.");
        }

        if (_names.Find(json.Span, new RecordHeaders(data.Headers)[RecordTypeNameAttribute.Header]) is { } named)
        {
            return HandlerOf(named.Type) ?? throw UnhandledTypeException.WithoutHandler(named);
        }

        // Such a record is never skipped, because it may be meant for one of the handlers.
        string missing = _names.All is [var first, ..] ? first.Property : $"header {RecordTypeNameAttribute.Header}";
        return HandlerOf(_base) ?? throw new JsonException($"The record has no {missing}, so its handler is unknown.");
    }

    private TypedHandler? HandlerOf(Type? type)
    {
        TypedHandler? best = null;
        foreach (TypedHandler handler in _handlers)
        {
            if (handler.Type.IsAssignableFrom(type) && (best is null || handler.Type.IsAssignableTo(best.Type)))
            {
                best = handler;
            }
        }

        return best;
    }
}
