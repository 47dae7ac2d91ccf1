using System.Text;

namespace Walrus.ObjectStorage;

/// <summary>
/// Selects an object store: <c>s3://BUCKET/PREFIX</c>, <c>azure://ACCOUNT/CONTAINER/PREFIX</c> or a directory. The prefix is optional.
/// </summary>
/// <param name="Location">The URL or the directory.</param>
public sealed record ObjectStoreSettings(string Location)
{
    /// <summary>The value of <see cref="Credentials"/> that selects the cloud SDK's credential chain.</summary>
    public const string DefaultCredentials = "default";

    internal const string EndpointRule = "a URL such as https://storage.example:9000, without keys or a query";

    // Errors never quote an invalid location, endpoint or credentials path, because it may contain a key.
    private const string NotAStore = "the location is not an object store: use s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or a "
        + "directory, and put keys in a credentials file";

    private const int CredentialsCharsMax = 64 * 1024;

    /// <summary>The URL of a compatible service. For Azure it includes the account's path, if any. Null uses the cloud service.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>
    /// The path of a credentials file with <c>name = value</c> lines, or <see cref="DefaultCredentials"/>. Required for S3 and Azure. S3
    /// takes <c>aws_access_key_id</c> and <c>aws_secret_access_key</c>, and optionally <c>aws_session_token</c> and <c>region</c>. Azure
    /// takes <c>account_key</c>.
    /// </summary>
    public string? Credentials { get; init; }

    /// <summary>Returns only the type's name, because a mistaken location, endpoint or credentials path may contain a key.</summary>
    public override string ToString() => nameof(ObjectStoreSettings);

    internal static bool TryParseEndpoint(string text, out Uri? endpoint) =>
        Uri.TryCreate(text, UriKind.Absolute, out endpoint) && endpoint is { Scheme: "http" or "https", Query: "" } && !text.Contains('@');

    /// <summary>
    /// Opens the store without sending a request. The caller passes factories for the S3 and Azure stores, so that their SDKs are loaded
    /// only when used.
    /// </summary>
    /// <exception cref="ObjectStoreException">The settings are invalid.</exception>
    internal IObjectStore Open(Func<ObjectStoreSettings, IObjectStore> s3, Func<ObjectStoreSettings, IObjectStore> azure) =>
        Location.Split("://", 2) switch
        {
            _ when IsConnectionString(Location) => throw new ObjectStoreException(NotAStore),
            [[_, ..]] when Endpoint is null && Credentials is null => new FolderObjectStore(Location),
            [[_, ..]] => throw new ObjectStoreException("the location is a directory, which takes no endpoint and no credentials"),
            ["s3", _] => s3(this),
            ["azure", _] => azure(this),
            _ => throw new ObjectStoreException(NotAStore),
        };

    /// <summary>
    /// Splits the URL into the values of the placeholders in <paramref name="pattern"/>, such as BUCKET in <c>s3://BUCKET</c>, and the key
    /// prefix that follows. A non-empty prefix ends with a slash.
    /// </summary>
    internal (string[] Names, string Prefix) Parse(string pattern)
    {
        string[] expected = pattern.Split('/');
        string[] parts = Location.TrimEnd('/').Split('/');
        return parts.Length >= expected.Length && parts.AsSpan(0, 2).SequenceEqual(expected.AsSpan(0, 2)) && parts[2..].All(IsName)
            ? (parts[2..expected.Length], string.Concat(parts[expected.Length..].Select(static part => part + '/')))
            : throw new ObjectStoreException(
                $"the URL is not a valid location: use {pattern}/PREFIX, with letters, digits and the characters . _ = -, "
                    + "and put keys in a credentials file");

        static bool IsName(string part) =>
            part is not ("" or "." or "..") && part.All(static letter => char.IsAsciiLetterOrDigit(letter) || "._=-".Contains(letter));
    }

    /// <summary>
    /// Reads the credentials file, which must define every <paramref name="required"/> setting. Returns null if the SDK's default
    /// credential chain is selected.
    /// </summary>
    internal Dictionary<string, string>? ReadCredentials(params string[] required)
    {
        if (Credentials == DefaultCredentials)
        {
            return null;
        }

        string lines = string.Join(" and ", required.Select(static name => $"'{name} = ...'"));
        if (Credentials is null)
        {
            throw new ObjectStoreException(
                $"{Location} needs credentials: specify a file that contains {lines}, or '{DefaultCredentials}' to use the environment's "
                    + $"credentials");
        }

        Dictionary<string, string> values = new(StringComparer.OrdinalIgnoreCase);
        foreach (string line in ReadText(Credentials).Split(['\r', '\n'], StringSplitOptions.TrimEntries))
        {
            // The line is never quoted in a message, because it may hold a secret.
            if (line is not ("" or ['#' or ';' or '[', ..])
                && !(line.Split('=', 2, StringSplitOptions.TrimEntries) is [var name, var value]
                    && values.TryAdd(name, value.Trim('"', '\''))))
            {
                throw new ObjectStoreException($"{Credentials} must have one 'name = value' per line, and each name once");
            }
        }

        return required.All(name => values.GetValueOrDefault(name, "").Length > 0)
            ? values
            : throw new ObjectStoreException($"{Credentials} must have {lines}");
    }

    private static bool IsConnectionString(string text) =>
        text.Contains("AccountKey=", StringComparison.Ordinal) || text.Contains("SharedAccessSignature=", StringComparison.Ordinal);

    private static string ReadText(string path)
    {
        try
        {
            using StreamReader reader = new(path, Encoding.UTF8);
            char[] text = new char[CredentialsCharsMax + 1];
            int length = reader.ReadBlock(text);
            return length <= CredentialsCharsMax
                ? new string(text, 0, length)
                : throw new ObjectStoreException($"{path} is not a credentials file: it has more than {CredentialsCharsMax} characters");
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException or PathTooLongException)
        {
            throw new ObjectStoreException("cannot read the credentials: the file does not exist; specify a file's path, not a key");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ObjectStoreException($"cannot read the credentials: {failure.Message}", failure);
        }
    }
}
