using System.Globalization;

namespace Walrus.Testing;

/// <summary>How much a test does. <c>make test</c> uses the short sizes, and <c>WALRUS_RUN=all</c> selects the full ones.</summary>
public static class Sizes
{
    public static bool AreFull => Environment.GetEnvironmentVariable("WALRUS_RUN") == "all";

    /// <summary>The environment variable replaces both sizes.</summary>
    public static int Of(string variable, int usual, int full)
    {
        if (Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text)
        {
            return int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
        }

        return AreFull ? full : usual;
    }
}
