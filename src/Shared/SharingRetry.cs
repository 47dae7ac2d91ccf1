using System.Diagnostics.CodeAnalysis;

// The broker and the CLI see the internals of both projects that compile this file.
#if OBJECT_STORAGE
namespace Walrus.ObjectStorage.Files;
#else
namespace Walrus;
#endif

/// <summary>
/// Retries a file operation for about three seconds while another program has the file open. On Windows, virus scanners and indexers open
/// new files for a moment. Other systems never retry.
/// </summary>
internal static class SharingRetry
{
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int DirectoryNotEmpty = unchecked((int)0x80070091);

    private const int RetriesMax = 20;
    private const int DelayMaxMs = 200;

    public static T Open<T>(Func<T> open) => OperatingSystem.IsWindows() ? Run(open, [SharingViolation], Sleep) : open();

    /// <summary>Runs a rename or a deletion. These fail with further error codes if the target or a child is open.</summary>
    public static void Change(Action change)
    {
        _ = OperatingSystem.IsWindows() ? Run(Call, [SharingViolation, AccessDenied, DirectoryNotEmpty], Sleep) : Call();

        bool Call()
        {
            change();
            return true;
        }
    }

    /// <summary>Renames a file, and replaces an existing one.</summary>
    public static void Replace(string from, string to) => Change(() => File.Move(from, to, overwrite: true));

    internal static T Run<T>(Func<T> call, ReadOnlySpan<int> retriedErrors, Action<TimeSpan> wait)
    {
        for (int retry = 0; ; retry++)
        {
            try
            {
                return call();
            }
            catch (Exception error) when (retry < RetriesMax && retriedErrors.Contains(error.HResult))
            {
                wait(TimeSpan.FromMilliseconds(Math.Min(5 << retry, DelayMaxMs)));
            }
        }
    }

    [SuppressMessage("ApiDesign", "RS0030", Justification = "Windows has no signal for another program closing a file.")]
    private static void Sleep(TimeSpan delay) => Thread.Sleep(delay);
}
