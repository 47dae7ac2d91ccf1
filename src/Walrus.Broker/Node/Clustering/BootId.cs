namespace Walrus.Broker.Node.Clustering;

/// <summary>Identifies the current boot of the operating system.</summary>
internal static class BootId
{
    /// <summary>Returns the Linux boot ID. Returns an empty string if there is none; every start is then treated as a reboot.</summary>
    public static string Read()
    {
        try
        {
            return File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return string.Empty;
        }
    }
}
