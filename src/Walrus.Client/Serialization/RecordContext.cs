namespace Walrus.Client;

/// <summary>The record whose value a serializer converts.</summary>
/// <param name="Topic">The record's topic.</param>
/// <param name="Headers">The record's headers. A serializer may add to them.</param>
public readonly record struct RecordContext(string Topic, RecordHeaders Headers);
