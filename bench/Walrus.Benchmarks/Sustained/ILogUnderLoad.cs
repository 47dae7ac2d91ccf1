namespace Walrus.Benchmarks.Sustained;

/// <summary>A log that is written as fast as it goes: one of ours, a peer, or the bare files that all of them are held against.</summary>
internal interface ILogUnderLoad : IDisposable
{
    /// <summary>What the figure is called.</summary>
    string Name { get; }

    /// <summary>Appends one record. Thread-safe.</summary>
    void Append(int writer, ReadOnlySpan<byte> entry);

    /// <summary>On return everything is on the disk.</summary>
    void Flush();
}
