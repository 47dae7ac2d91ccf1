using Walrus.Cli.Common;
using Walrus.Security;

namespace Walrus.Cli.Terminal;

/// <summary>A file with a password in its first line.</summary>
internal static class PasswordFile
{
    /// <summary>Returns the first line without its line ending.</summary>
    /// <exception cref="CliException">The file cannot be read, or has no such line.</exception>
    public static string Read(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            return reader.ReadLine() switch
            {
                null or "" => throw new CliException(ExitCode.Usage, $"{path} has no password in its first line"),
                var garbled when garbled.AsSpan().ContainsAny('\0', '\uFFFD') =>
                    throw new CliException(ExitCode.Usage, $"{path} is not UTF-8: save the file with that encoding"),
                var password => password,
            };
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, fault.Message);
        }
    }

    /// <summary>Reads the password, and warns about characters that are probably not meant to be part of it.</summary>
    public static string Read(string path, CliConsole console)
    {
        var password = Read(path);
        if (PasswordText.FindWarning(password, path) is { } warning)
        {
            console.Warn(warning);
        }

        return password;
    }
}
