using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace Walrus.Client.Hosting;

/// <summary>
/// Reads options from configuration, without reflection. Unlike the general binder, it rejects a misspelled key, and a duration such as
/// <c>30</c>, which would mean 30 days.
/// </summary>
internal static class OptionsBinding
{
    public static void Bind(IConfiguration section, WalrusOptions options) => Bind(section, new Setters
    {
        [nameof(options.ConnectionString)] = key => options.ConnectionString = key.Value,
        [nameof(options.User)] = key => options.User = key.Value,
        [nameof(options.Password)] = key => options.Password = key.Value,
        [nameof(options.CreateTopics)] = key => options.CreateTopics = Flag(key),
        [nameof(options.ConnectTimeout)] = key => options.ConnectTimeout = Duration(key),
        [nameof(options.RequestTimeout)] = key => options.RequestTimeout = Duration(key),
        [nameof(options.SilenceTimeout)] = key => options.SilenceTimeout = Duration(key),
        [nameof(options.DeliveryTimeout)] = key => options.DeliveryTimeout = Duration(key),
    });

    public static void Bind(IConfiguration section, QueueOptions options) => Bind(section, new Setters
    {
        [nameof(options.Concurrency)] = key => options.Concurrency = Number(key),
        [nameof(options.OrderByKey)] = key => options.OrderByKey = Flag(key),
        [nameof(options.DeliveryLimit)] = key => options.DeliveryLimit = Number(key),
        [nameof(options.Backoff)] = key => options.Backoff = Duration(key),
        [nameof(options.MaxBackoff)] = key => options.MaxBackoff = Duration(key),
        [nameof(options.DeadLetterTopic)] = key => options.DeadLetterTopic = key.Value,
        [nameof(options.DropFailedRecords)] = key => options.DropFailedRecords = Flag(key),
        [nameof(options.SkipUnhandledTypes)] = key => options.SkipUnhandledTypes = Flag(key),
        [nameof(options.SkipUnknownTypes)] = key => options.SkipUnknownTypes = Flag(key),
        [nameof(options.HandlerTimeout)] = key => options.HandlerTimeout = Duration(key),
        [nameof(options.LockDuration)] = key => options.LockDuration = Duration(key),
        [nameof(options.MaxPrefetch)] = key => options.MaxPrefetch = Number(key),
        [nameof(options.ShutdownTimeout)] = key => options.ShutdownTimeout = Duration(key),
    });

    /// <summary>Skips subsections, so that the queues' sections can be inside the connection's.</summary>
    private static void Bind(IConfiguration section, Setters setters)
    {
        if (section.GetSection(nameof(WalrusOptions.Security)) is var security && security.Exists())
        {
            throw new InvalidOperationException(
                $"The configuration section {security.Path} is not read. Use the keys User and Password, or the connection string.");
        }

        foreach (IConfigurationSection key in section.GetChildren().Where(static key => !string.IsNullOrEmpty(key.Value)))
        {
            Action<IConfigurationSection> set = setters.GetValueOrDefault(key.Key) ?? throw new InvalidOperationException(
                $"The configuration key {key.Path} is not an option. Use one of {string.Join(", ", setters.Keys)}.");
            set(key);
        }
    }

    private static bool Flag(IConfigurationSection key) =>
        bool.TryParse(key.Value, out bool value) ? value : throw Invalid(key, "true or false");

    private static int Number(IConfigurationSection key) =>
        int.TryParse(key.Value, CultureInfo.InvariantCulture, out int value) ? value : throw Invalid(key, "a whole number");

    private static TimeSpan Duration(IConfigurationSection key) =>
        key.Value.AsSpan().Count(':') == 2 && TimeSpan.TryParse(key.Value, CultureInfo.InvariantCulture, out TimeSpan value)
            ? value
            : throw Invalid(key, "a duration such as 00:00:30");

    private static InvalidOperationException Invalid(IConfigurationSection key, string expected) =>
        new($"The configuration key {key.Path} must be {expected}, not '{key.Value}'.");

    private sealed class Setters() : Dictionary<string, Action<IConfigurationSection>>(StringComparer.OrdinalIgnoreCase);
}
