using System.CommandLine;
using Walrus.Backup;
using Walrus.ObjectStorage;
using Walrus.ObjectStorage.Azure;
using Walrus.ObjectStorage.S3;

namespace Walrus.Cli.Backups;

/// <summary>The argument and the options that select a directory or a bucket.</summary>
internal sealed class StoreOptions
{
    private readonly Argument<string> _target = new("TARGET")
    {
        Description = "Backup directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX",
    };

    private readonly Option<string?> _endpoint = new("--endpoint")
    {
        Description = "Object store endpoint URL (default: Amazon S3 or Azure)",
        HelpName = "URL",
    };

    private readonly Option<string?> _credentials = new("--credentials")
    {
        Description = "File with the bucket's access keys, or `default` for the environment's credentials",
        HelpName = "FILE|default",
    };

    /// <summary>Adds the target as the command's first argument.</summary>
    public void AddTo(Command command)
    {
        command.Arguments.Insert(0, _target);
        command.Options.Add(_endpoint);
        command.Options.Add(_credentials);
    }

    /// <summary>Opens the store without sending a request.</summary>
    /// <exception cref="BackupException">The settings are invalid.</exception>
    public IObjectStore Open(ParseResult result)
    {
        try
        {
            var endpoint = result.GetValue(_endpoint) is not { } text ? null
                : ObjectStoreSettings.TryParseEndpoint(text, out var parsed) ? parsed
                : throw new ObjectStoreException($"--endpoint must be {ObjectStoreSettings.EndpointRule}");
            return new ObjectStoreSettings(
                result.GetRequiredValue(_target)) { Endpoint = endpoint, Credentials = result.GetValue(_credentials) }
                .Open(static settings => new S3ObjectStore(settings), static settings => new AzureObjectStore(settings));
        }
        catch (ObjectStoreException invalid)
        {
            throw new BackupException(invalid.Message, invalid) { IsUsage = true };
        }
    }
}
