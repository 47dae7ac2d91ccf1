using System.Reflection;

namespace Walrus.Testing;

/// <summary>Measures the heap use of an object graph. Unlike the size of the heap, the result does not depend on other threads.</summary>
public static class HeapSize
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Func<object, object> Clone =
        typeof(object).GetMethod(nameof(MemberwiseClone), OwnFields)!.CreateDelegate<Func<object, object>>();

    /// <summary>Returns the bytes of all objects that <paramref name="root"/> reaches, except through delegates.</summary>
    public static long Of(object root)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Stack<object> pending = new([root]);
        long bytes = 0;
        while (pending.TryPop(out object? next))
        {
            if (next is Delegate || next.GetType().IsPrimitive || !(next is ValueType || seen.Add(next)))
            {
                continue;
            }

            bytes += next is ValueType ? 0 : SizeOf(next);
            foreach (object part in PartsOf(next).OfType<object>())
            {
                pending.Push(part);
            }
        }

        return bytes;
    }

    private static long SizeOf(object item)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        GC.KeepAlive(item is string text ? new string(text.AsSpan()) : Clone(item));
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static IEnumerable<object?> PartsOf(object item) =>
        item is Array array ? array.Cast<object?>() : FieldsOf(item.GetType()).Select(field => field.GetValue(item));

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(OwnFields).Concat(FieldsOf(type.BaseType));
}
