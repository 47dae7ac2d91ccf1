using Walrus.Storage.Files;

namespace Walrus.Storage.Journal;

/// <summary>Periodically checks the store directory and fails the engine if it was moved or deleted.</summary>
internal static class DirectoryMonitor
{
    /// <summary>Interval between checks that the store directory still exists.</summary>
    public static readonly TimeSpan StorePlaceLookInterval = TimeSpan.FromSeconds(3);

    /// <summary>Starts a real-time timer that runs until the result is disposed.</summary>
    public static IDisposable Begin(ILockedDirectory place, EngineHealth health)
    {
        return new Timer(_ => Look(), null, StorePlaceLookInterval, StorePlaceLookInterval);

        void Look()
        {
            if (health.State == EngineState.Open && place.IsGone)
            {
                health.Fail(new StoreGoneException(place.Directory));
            }
        }
    }
}
