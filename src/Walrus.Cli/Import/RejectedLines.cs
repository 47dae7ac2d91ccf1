using Walrus.Cli.Common;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Import;

/// <summary>Reports and counts the invalid lines of a command that continues with the next line. Thread-safe.</summary>
internal sealed class RejectedLines(Action<string> report)
{
    private readonly Lock _gate = new();
    private long _count;

    public void Add(CliException invalid)
    {
        lock (_gate)
        {
            _count++;
            report(invalid.Message);
        }
    }

    public void ThrowIfAny()
    {
        lock (_gate)
        {
            if (_count > 0)
            {
                throw new CliException(ExitCode.Refused, $"rejected: {Quantity.Lines(_count)}");
            }
        }
    }
}
