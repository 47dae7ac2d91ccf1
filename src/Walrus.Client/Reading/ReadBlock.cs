using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>A response to READ.</summary>
/// <param name="Base">The segment's base offset.</param>
/// <param name="Records">The records. Empty if all offsets up to <paramref name="Next"/> are markers or aborted records.</param>
/// <param name="Next">The offset at which to continue.</param>
internal readonly record struct ReadBlock(Offset Base, IReadOnlyList<BatchRecord> Records, Offset Next);
