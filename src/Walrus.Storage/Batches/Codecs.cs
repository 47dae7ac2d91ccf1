using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>An engine's compression codecs. Disposal frees pooled contexts, but the codecs remain usable.</summary>
internal sealed class Codecs : IDisposable
{
    /// <summary>Maximum idle compression or decompression contexts that each pool keeps for reuse.</summary>
    public const int ContextsKept = 16;

    /// <summary>Indexed by the three-bit <see cref="CompressionCode"/>.</summary>
    private readonly ICodec?[] _byCode =
        [null, new GzipCodec(), new SnappyCodec(), new Lz4Codec(), new ZstdCodec(), null, null, new BrotliCodec()];

    /// <summary>Returns null for an unknown codec id.</summary>
    public ICodec? Find(CompressionCode code) => _byCode[(int)code];

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_byCode, static codec => (codec as IDisposable)?.Dispose());
}
