using System.Text;
using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Operators;

/// <summary>
/// <c>DEFAULTS json</c>: changes the cluster's topic defaults, and logs each topic whose retention that shortens. A dry run returns those
/// topics, one on each line.
/// </summary>
internal sealed partial class SetDefaultsHandler(IClusterView view, MetadataChanges changes, ILogger log) : ICommandHandler
{
    public RequestKind Kind => RequestKind.SetDefaults;

    public ValueTask<Reply> HandleAsync(in Request request)
    {
        ClusterMetadata state = view.State;
        TopicSettings settings = SettingsText.Apply(request.Settings!, state.Configuration.TopicDefaults);
        string[] shortened =
        [
            .. state.Topics.Values
                .Where(topic => !topic.IsInternal)
                .Where(topic => topic.Configuration.OverDefaults(settings).Retention.IsShorterThan(state.SettingsOf(topic).Retention))
                .Select(static topic => topic.Name.Value)
                .Order(StringComparer.Ordinal),
        ];
        if (request.Settings!.IsDryRun)
        {
            return new(shortened.Length == 0 ? Reply.Ok : Reply.Entry(Encoding.UTF8.GetBytes(string.Join('\n', shortened))));
        }

        return changes.ChangeAsync(new SetClusterConfiguration(state.ConfigurationVersion, new ClusterConfiguration(settings)), _ =>
        {
            Array.ForEach(shortened, LogShortened);
            return Reply.Ok;
        });
    }

    [LoggerMessage(1335, LogLevel.Warning, "The new cluster default shortens the retention of topic '{Topic}'")]
    private partial void LogShortened(string topic);
}
