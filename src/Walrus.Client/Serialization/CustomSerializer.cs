namespace Walrus.Client;

/// <summary>An application's <see cref="IRecordSerializer{T}"/>, which also accepts a value that is declared as a base type.</summary>
internal sealed record CustomSerializer(
    object Typed, Func<object, RecordContext, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> SerializeAsync)
{
    public static CustomSerializer Of<T>(IRecordSerializer<T> serializer) =>
        new(serializer, (value, context, cancellationToken) => serializer.SerializeAsync((T)value, context, cancellationToken));
}
