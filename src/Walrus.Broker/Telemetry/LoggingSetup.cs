using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Walrus.Broker.Configuration;

namespace Walrus.Broker.Telemetry;

/// <summary>Configures logging to stderr and the optional log file. Stdout carries only the ready line.</summary>
internal static class LoggingSetup
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z' ";

    /// <summary>Adds the providers and the levels. <paramref name="file"/> is closed with the logger factory.</summary>
    public static void AddNodeLogging(this ILoggingBuilder logging, NodeOptions options, FileStream? file)
    {
        logging.SetMinimumLevel(options.LogLevels.Minimum);
        logging.AddFilter("Microsoft", options.LogLevels.Minimum > LogLevel.Warning ? options.LogLevels.Minimum : LogLevel.Warning);

        // Startup failures are already reported in one line, so suppress the host's duplicate error.
        logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.Critical);
        foreach ((string category, LogLevel level) in options.LogLevels.Rules)
        {
            logging.AddFilter(category, level);
        }

        string formatter = options.LogFormat == LogFormat.Json ? ConsoleFormatterNames.Json : EscapingFormatter.FormatName;
        logging.Services.AddSingleton<ConsoleFormatter, EscapingFormatter>(
            static services => new EscapingFormatter(new(() => FindFormatter(services, ConsoleFormatterNames.Simple))));
        logging.AddConsole(console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Trace;
            console.FormatterName = formatter;
        });
        logging.AddSimpleConsole(simple =>
        {
            simple.SingleLine = true;
            simple.UseUtcTimestamp = true;
            simple.TimestampFormat = TimeFormat;
            simple.ColorBehavior = LoggerColorBehavior.Disabled;
        });
        logging.AddJsonConsole(json =>
        {
            json.UseUtcTimestamp = true;
            json.TimestampFormat = TimeFormat.TrimEnd();
        });
        logging.Services.Configure<ConsoleLoggerOptions>(console => console.FormatterName = formatter);
        if (options.LoggerFactory is { } outer)
        {
            logging.Services.AddSingleton<ILoggerProvider>(_ => new Forwarder(outer));
            logging.AddFilter<Forwarder>(category: null, LogLevel.Trace).AddFilter<Forwarder>("Microsoft", LogLevel.Warning);
        }

        if (file is not null)
        {
            logging.Services.AddSingleton<ILoggerProvider>(services => new FileLoggerProvider(file, FindFormatter(services, formatter)));
        }
    }

    private static ConsoleFormatter FindFormatter(IServiceProvider services, string name) =>
        services.GetServices<ConsoleFormatter>().First(candidate => candidate.Name == name);

    private sealed class Forwarder(ILoggerFactory outer) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => outer.CreateLogger(categoryName);

        public void Dispose()
        {
        }
    }
}
