using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Looks now and then whether the store's directory is still where it was opened, and ends the engine when it is not: its writes would be lost.
/// </summary>
internal sealed class PlaceWatch : IDisposable
{
    private readonly Timer? _timer;

    private PlaceWatch(IHeldPlace? place, EngineHealth health) => _timer = place is null ? null : new Timer(
        _ =>
        {
            if (health.State == EngineState.Open && place.IsGone)
            {
                health.Fail(new StoreGoneException(place.Directory));
            }
        },
        null,
        Limits.StorePlaceLookInterval,
        Limits.StorePlaceLookInterval);

    /// <summary>Watches what <paramref name="held"/> holds, where that can be asked. By the system's clock: it is about the system's files.</summary>
    public static PlaceWatch Begin(IDisposable held, EngineHealth health) => new(held as IHeldPlace, health);

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();
}
