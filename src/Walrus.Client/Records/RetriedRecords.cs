namespace Walrus.Client;

internal static class RetriedRecords
{
    /// <summary>The broker adds this header to a retried dead letter. The consumers of other groups skip that record.</summary>
    public const string OnlyGroupHeader = "walrus-only-group";
}
