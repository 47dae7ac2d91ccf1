namespace Walrus.Cli.Backup;

/// <summary>Verifies the segment files of backups.</summary>
internal static class BackupCheck
{
    /// <summary>Returns one message per corrupt file. A file that backups share is read once.</summary>
    public static IEnumerable<string> Run(
        BackupFolder folder, IEnumerable<BackupManifest> manifests, ICopyProgress progress, CancellationToken cancellationToken)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (topic, partition, run) in manifests.SelectMany(manifest => manifest.Files))
        {
            var path = folder.PathOf(topic, partition, run);
            if (seen.Add(path)
                && Check(path, run.Of(topic.Saved.Uuid, partition.Partition), run, progress, cancellationToken) is { } problem)
            {
                yield return $"{problem} (topic {topic.Saved.Name}, partition {partition.Partition}, offsets {run.First} to {run.End - 1})";
            }
        }
    }

    private static string? Check(
        string path, PortableSegment segment, BackupRun run, ICopyProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var batch in SegmentFile.Read(path, segment, run))
            {
                cancellationToken.ThrowIfCancellationRequested();
                progress.Add(PortableBatch.TryMeasure(batch.Span, out var measured) ? measured.Count : 0, batch.Length);
            }

            return null;
        }
        catch (BackupException damage)
        {
            return damage.Message;
        }
    }
}
