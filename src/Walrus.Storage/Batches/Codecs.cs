using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>The codecs that batches are compressed with. One set per engine; disposing frees what it keeps and leaves it usable.</summary>
internal sealed class Codecs : IDisposable
{
    /// <summary>All of them, each at the number of its <see cref="CompressionCode"/>, which has three bits.</summary>
    private readonly ICodec?[] _byCode = [null, new GzipCodec(), new SnappyCodec(), new Lz4Codec(), new ZstdCodec(), null, null, new BrotliCodec()];

    /// <summary>The codec of that number; null for a number that none has.</summary>
    public ICodec? Find(CompressionCode code) => _byCode[(int)code];

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_byCode, static codec => (codec as IDisposable)?.Dispose());
}
