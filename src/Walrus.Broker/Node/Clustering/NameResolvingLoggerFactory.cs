using System.Collections;
using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Wraps loggers to replace topic and node IDs in log fields with their names from the metadata.</summary>
internal sealed class NameResolvingLoggerFactory(ILoggerFactory inner) : ILoggerFactory
{
    private volatile IClusterView? _view;

    /// <summary>Sets the metadata source. Until then, IDs are logged unchanged.</summary>
    public void Follow(IClusterView view) => _view = view;

    public ILogger CreateLogger(string categoryName) => new NamingLogger(inner.CreateLogger(categoryName), this);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
        // The host owns the inner factory.
    }

    private sealed class NamingLogger(ILogger inner, NameResolvingLoggerFactory names) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)
                && names._view?.State is { } known
                && state is IReadOnlyList<KeyValuePair<string, object?>> fields
                && NamedFields.Of(known, fields) is { } named)
            {
                inner.Log(logLevel, eventId, named, exception, static (line, _) => line.ToString());
            }
            else
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }

    /// <summary>The structured fields of a log entry, with IDs replaced by names.</summary>
    private sealed class NamedFields : IReadOnlyList<KeyValuePair<string, object?>>
    {
        private const string Template = "{OriginalFormat}";

        private readonly KeyValuePair<string, object?>[] _fields;

        private NamedFields(KeyValuePair<string, object?>[] fields) => _fields = fields;

        public int Count => _fields.Length;

        public KeyValuePair<string, object?> this[int index] => _fields[index];

        /// <summary>Returns null if no field has a name in the metadata.</summary>
        public static NamedFields? Of(ClusterMetadata state, IReadOnlyList<KeyValuePair<string, object?>> fields)
        {
            KeyValuePair<string, object?>[]? named = null;
            for (int i = 0; i < fields.Count; i++)
            {
                // A logged NodeId may be a Raft member ID, which also encodes a disk replacement count. Extract the node ID.
                if (state.FindName(fields[i].Value is NodeId member ? RaftMember.NodeOf(member) : fields[i].Value) is { } name)
                {
                    named ??= [.. fields];
                    named[i] = KeyValuePair.Create<string, object?>(fields[i].Key, name);
                }
            }

            return named is null || !named.Any(static field => field.Key == Template) ? null : new NamedFields(named);
        }

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => _fields.AsEnumerable().GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public override string ToString()
        {
            StringBuilder line = new();
            ReadOnlySpan<char> rest = Array.Find(_fields, static field => field.Key == Template).Value as string;
            while (rest.IndexOf('{') is var start and >= 0 && rest[start..].IndexOf('}') is var length and > 0)
            {
                line.Append(rest[..start]).Append(Fill(rest.Slice(start + 1, length - 1)));
                rest = rest[(start + length + 1)..];
            }

            return line.Append(rest).ToString();
        }

        /// <summary>Formats one template placeholder: <c>Name</c> or <c>Name:format</c>.</summary>
        private string Fill(ReadOnlySpan<char> place)
        {
            int colon = place.IndexOf(':');
            string name = (colon < 0 ? place : place[..colon]).ToString();
            object? value = Array.Find(_fields, field => field.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
            return colon >= 0 && value is IFormattable number
                ? number.ToString(place[(colon + 1)..].ToString(), CultureInfo.InvariantCulture)
                : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "(null)";
        }
    }
}
