using System.Diagnostics;
using System.Text;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands that describe, administer, back up and restore the cluster.</summary>
internal sealed class ClusterCommands(BrokerServices services, ClusterNode node) : ICommandHandler
{
    public IEnumerable<RequestKind> Kinds =>
    [
        RequestKind.Cluster, RequestKind.Metrics, RequestKind.Defaults, RequestKind.SetDefaults,
        RequestKind.Drain, RequestKind.Undrain, RequestKind.Remove, RequestKind.Level,
        RequestKind.Save, RequestKind.Restore,
    ];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Cluster => DescribeAsync(),
        RequestKind.Metrics => new(RaftMetrics.Describe(node.Group.Status, node.View.State)),
        RequestKind.Defaults =>
            new(Reply.Json(SettingsMapper.Of(node.View.State.Configuration.TopicDefaults), ProtocolJson.Default.SettingsDocument)),
        RequestKind.SetDefaults => SetDefaultsAsync(request.Settings!),
        RequestKind.Drain => Reply.OfAsync(services.Admin.SetDrainingAsync(request.Node, isDraining: true)),
        RequestKind.Undrain => Reply.OfAsync(services.Admin.SetDrainingAsync(request.Node, isDraining: false)),
        RequestKind.Remove =>
            Reply.OfAsync(services.Admin.RemoveAsync(request.Node, request.IsForced), static progress => Reply.Entry(progress.ToBytes())),
        RequestKind.Level => Reply.OfAsync(services.Admin.RaiseLevelAsync(request.Level)),
        RequestKind.Save => request.Partition == Request.AnyPartition
            ? Reply.JsonAsync(services.Backup.DescribeAsync(), ProtocolJson.Default.SavedClusterDocument)
            : Reply.JsonAsync(services.Backup.PositionsAsync(request.Partition), ProtocolJson.Default.PositionsDocument),
        RequestKind.Restore => Reply.OfAsync(services.Restore.RestoreAsync(request.Restore!)),
        _ => throw new UnreachableException(),
    };

    private async ValueTask<Reply> DescribeAsync() =>
        Reply.Json(await services.Status.DescribeAsync(), ProtocolJson.Default.ClusterDocument);

    private ValueTask<Reply> SetDefaultsAsync(SettingsPatch patch) => Reply.OfAsync(
        services.Admin.SetDefaultsAsync(patch),
        shortened => patch.IsDryRun && shortened.Length > 0 ? Reply.Entry(Encoding.UTF8.GetBytes(string.Join('\n', shortened))) : Reply.Ok);
}
