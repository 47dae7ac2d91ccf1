namespace Walrus.Client;

/// <summary>A connection, or an attempt to open one, as its <see cref="SilenceWatch"/> sees it.</summary>
internal interface IWatchedConnection
{
    bool AwaitsResponse { get; }

    /// <summary>Reports that a slow link is still delivering the requests.</summary>
    void OnUploadProgress();

    void Abort(Exception cause);
}
