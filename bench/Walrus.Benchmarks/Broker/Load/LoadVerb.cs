namespace Walrus.Benchmarks.Broker.Load;

/// <summary>What a load asks for, again and again.</summary>
internal enum LoadVerb
{
    /// <summary>PUT of one entry.</summary>
    Put,

    /// <summary>GET: the next entry of the shared cursor.</summary>
    Get,

    /// <summary>TAKE of as many entries as an answer may have, by a group.</summary>
    Take,

    /// <summary>TAKE of one entry.</summary>
    TakeOne,

    /// <summary>FETCH of one entry after the other of the first segment.</summary>
    Fetch,
}
