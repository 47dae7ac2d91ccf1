using System.Net.Sockets;
using Walrus.Testing.Assertions;
using Walrus.Testing.Programs;

namespace Walrus.Testing.Processes;

/// <summary>SeaweedFS or Azurite on the loopback, as <c>eng/object-stores</c> installs them, with fixed keys and no telemetry.</summary>
public sealed class StoreServer : IAsyncDisposable
{
    public const string User = "test";
    public const string Secret = "dGVzdHRlc3Q=";
    public const string Bucket = "walrus";

    private readonly TempDirectory _home = new();
    private readonly int[] _ports = [.. Enumerable.Range(0, 8).Select(static _ => FreePorts.Next())];
    private readonly bool _isS3;
    private ChildProcess? _process;

    private StoreServer(bool isS3) => _isS3 = isS3;

    public Uri Endpoint => new($"http://127.0.0.1:{_ports[0]}/{(_isS3 ? "" : User)}");

    /// <summary>The path of a credentials file with the server's keys.</summary>
    public string Credentials => _home.File("credentials");

    /// <summary>Returns why a server cannot run, or null if it is installed.</summary>
    public static string? FindMissing(bool isS3) =>
        File.Exists(ProgramOf(isS3)) ? null : $"{(isS3 ? "SeaweedFS" : "Azurite")} is not installed; eng/object-stores installs it";

    /// <summary>Starts SeaweedFS with <see cref="Bucket"/>, or Azurite, where the caller must create that container.</summary>
    public static async Task<StoreServer> StartAsync(bool isS3)
    {
        StoreServer server = new(isS3);
        try
        {
            await File.WriteAllTextAsync(
                server.Credentials, isS3 ? $"aws_access_key_id = {User}\naws_secret_access_key = {Secret}\n" : $"account_key = {Secret}\n");
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public string LocationOf(string prefix) => _isS3 ? $"s3://{Bucket}/{prefix}" : $"azure://{User}/{Bucket}/{prefix}";

    public string[] NodeFlags(string prefix) =>
        ["--tier", LocationOf(prefix), "--tier-endpoint", $"{Endpoint}", "--tier-credentials", Credentials];

    public string[] CliArguments(string prefix) => [LocationOf(prefix), "--endpoint", $"{Endpoint}", "--credentials", Credentials];

    /// <summary>Starts the process, and waits until it accepts writes. SeaweedFS keeps its data across restarts.</summary>
    public async Task StartAsync()
    {
        Dictionary<string, string> environment = new(StringComparer.Ordinal)
        {
            ["AWS_EC2_METADATA_DISABLED"] = "true", ["AWS_ACCESS_KEY_ID"] = User, ["AWS_SECRET_ACCESS_KEY"] = Secret,
            ["AZURITE_ACCOUNTS"] = $"{User}:{Secret}",
        };
        string[] arguments = _isS3
            ?
            [
                "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3", "-s3.port.iceberg=0",
                "-master.volumeSizeLimitMB=1024", "-volume.max=100", "-volume.preStopSeconds=0",
                .. from service in new[] { "s3", "filer", "master", "volume" }.Index()
                   from flag in new[] { $"-{service.Item}.port={_ports[service.Index]}",
                       $"-{service.Item}.port.grpc={_ports[service.Index + 4]}" }
                   select flag,
            ]
            : ["--blobHost", "127.0.0.1", "--blobPort", $"{_ports[0]}", "--inMemoryPersistence", "--disableTelemetry",
                "--skipApiVersionCheck", "--silent"];
        _process = ChildProcess.Start(ProgramOf(_isS3), arguments, _home.Path, environment);
        await Wait.UntilAsync(IsReadyAsync, "the object store is ready", () => _process.Errors.Text);
    }

    /// <summary>Stops the process gracefully.</summary>
    public async Task StopAsync()
    {
        _process!.Send(Signal.Terminate);
        _ = await _process.WaitForExitAsync();
        await _process.DisposeAsync();
        _process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await (_process?.DisposeAsync() ?? default);
        _home.Dispose();
    }

    private static string ProgramOf(bool isS3) =>
        RepositoryFile.PathOf(isS3 ? "out/object-stores/seaweedfs/bin/weed" : "out/object-stores/node_modules/.bin/azurite-blob");

    private async Task<bool> IsReadyAsync()
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        try
        {
            using HttpResponseMessage listens = await http.GetAsync(Endpoint);

            // A file that is written through the filer creates the bucket, and proves that a volume is writable.
            using ByteArrayContent content = new(new byte[10_000]);
            return !_isS3
                || (await http.PutAsync(new Uri($"http://127.0.0.1:{_ports[1]}/buckets/{Bucket}/ready"), content)).IsSuccessStatusCode;
        }
        catch (HttpRequestException failure) when (failure.InnerException is SocketException or IOException)
        {
            return false;
        }
    }
}
