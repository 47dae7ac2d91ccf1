using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

internal static class DefaultsChange
{
    /// <summary>Returns the change that sets only the retention of <paramref name="saved"/>.</summary>
    public static SettingsPatch RetentionOf(OwnSettingsDocument saved) => new()
    {
        RetentionAge = new(TimeSpan.FromMilliseconds(saved.RetentionAge ?? 0)),
        RetentionBytes = new(saved.RetentionBytes ?? 0),
    };

    /// <summary>Changes the cluster's default topic settings. First reports each topic whose retention the change will shorten.</summary>
    public static async Task ApplyAsync(
        WalrusClient client, SettingsPatch change, Action<string> report, CancellationToken cancellationToken)
    {
        if (change.RetentionAge.Value > TimeSpan.Zero || change.RetentionBytes.Value > 0 || change.Configs is not null)
        {
            try
            {
                foreach (var topic in await client.PreviewDefaultsAsync(change, cancellationToken))
                {
                    report($"the new default shortens the retention of topic '{topic}'");
                }
            }
            catch (ServerErrorException rejected) when (!rejected.IsTransient)
            {
                // The preview only informs. If the change is invalid, it fails too.
                report($"cannot list the topics whose retention the new default shortens: {rejected.Message}");
            }
        }

        await client.SetDefaultsAsync(change, cancellationToken);
    }
}
