using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// A cluster without log compaction kept every record of a topic that asked for it. The restored topic does so too, like an upgraded one.
/// </summary>
internal static class KeptHistory
{
    private const string Setting = "cleanup.policy=";

    /// <summary>Returns the topic with an empty policy if its saved one would start to delete records, and notes that.</summary>
    public static BackupTopic Preserve(BackupManifest backup, BackupTopic topic, string name, Action<string> note)
    {
        var lines = topic.Saved.Kept.Split('\n');
        var index = Array.FindIndex(lines, static line => line.StartsWith(Setting, StringComparison.Ordinal));
        if (!backup.PredatesCompaction || index < 0 || !lines[index].Contains("compact", StringComparison.Ordinal))
        {
            return topic;
        }

        var policy = lines[index][Setting.Length..].Replace(" ", "", StringComparison.Ordinal);
        note($"warning: topic '{name}' has never been compacted, so the restore empties its cleanup.policy to keep every record: "
            + $"to delete superseded records, run `topics configure {name} cleanup.policy={policy}`");
        lines[index] = Setting;
        return topic with { Saved = topic.Saved with { Kept = string.Join('\n', lines) } };
    }
}
