using System.Runtime.Versioning;
using System.ServiceProcess;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Walrus.Node;

/// <summary>
/// Connects the program to the Windows service manager. The service counts as running before the node is ready, because a node may wait
/// for its peers longer than the manager would.
/// </summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsService
{
    /// <summary>Longer than the node's own shutdown timeout.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Runs the program as the service.</summary>
    /// <param name="run">Gets a callback that writes an error to the event log, and the stop request. Returns the exit code.</param>
    public static async Task<int> RunAsync(Func<Action<string>, CancellationToken, Task<int>> run)
    {
        // Under Wine, .NET 11.0.0 crashes when it collects a method that reflection has emitted for this host. Windows may do the same.
        AppContext.SetSwitch("Switch.System.Reflection.ForceInterpretedInvoke", isEnabled: true);

        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "walrus" });
        builder.Services.AddWindowsService(static service => service.ServiceName = "walrus");
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = StopTimeout);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        using IHost host = builder.Build();
        await host.StartAsync();

        ILogger log = host.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Walrus");
        CancellationToken stop = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        int exitCode = await run(message => LogFailed(log, message), stop);
        ((ServiceBase)host.Services.GetRequiredService<IHostLifetime>()).ExitCode = exitCode;
        await host.StopAsync(CancellationToken.None);
        return exitCode;
    }

    [LoggerMessage(1018, LogLevel.Error, "{Problem}")]
    private static partial void LogFailed(ILogger logger, string problem);
}
