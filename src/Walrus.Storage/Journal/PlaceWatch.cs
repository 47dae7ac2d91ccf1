using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>
/// Looks now and then whether the store's directory is still where it was opened, and ends the engine when it is not: its writes would be lost.
/// </summary>
internal static class PlaceWatch
{
    /// <summary>Watches until the result is disposed. By the system's clock: it is about the system's files.</summary>
    public static IDisposable Begin(IHeldPlace place, EngineHealth health)
    {
        return new Timer(_ => Look(), null, Limits.StorePlaceLookInterval, Limits.StorePlaceLookInterval);

        void Look()
        {
            if (health.State == EngineState.Open && place.IsGone)
            {
                health.Fail(new StoreGoneException(place.Directory));
            }
        }
    }
}
