namespace Walrus.Broker.Results;

/// <summary>Either a value or an error. Operations without a value return a nullable <see cref="BrokerError"/> instead.</summary>
internal readonly struct Result<T>
{
    private readonly T? _value;

    private Result(T? value, BrokerError? error) => (_value, Error) = (value, error);

    public BrokerError? Error { get; }

    public T Value => Error is null ? _value! : throw new InvalidOperationException($"The operation failed: {Error.Message}");

    /// <summary>Converts the value, or passes the error on.</summary>
    public Result<TResult> Map<TResult>(Func<T, TResult> convert) => Error is null ? convert(_value!) : Error;

    /// <summary>Continues with an operation that can fail, or passes the error on.</summary>
    public Result<TResult> Then<TResult>(Func<T, Result<TResult>> next) => Error ?? next(_value!);

    public static implicit operator Result<T>(T value) => new(value, null);

    public static implicit operator Result<T>(BrokerError error) => new(default, error);
}
