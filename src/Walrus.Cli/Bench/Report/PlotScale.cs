namespace Walrus.Cli.Bench.Report;

/// <summary>Maps values to coordinates on a chart axis.</summary>
internal readonly struct PlotScale
{
    private readonly double _low;
    private readonly double _high;
    private readonly double _from;
    private readonly double _to;
    private readonly bool _isLogarithmic;

    private PlotScale(double low, double high, double from, double to, bool isLogarithmic)
    {
        _low = low;
        _high = high > low ? high : low + 1;
        _from = from;
        _to = to;
        _isLogarithmic = isLogarithmic;
    }

    public static PlotScale Linear(double low, double high, double from, double to) => new(low, high, from, to, isLogarithmic: false);

    /// <summary>Creates a logarithmic axis, widened to powers of ten. Both values must be positive.</summary>
    public static PlotScale Logarithmic(double least, double most, double from, double to)
    {
        var low = Math.Floor(Math.Log10(least));
        return new PlotScale(low, Math.Max(low + 1, Math.Ceiling(Math.Log10(most))), from, to, isLogarithmic: true);
    }

    /// <summary>The powers of ten on a logarithmic axis, its ends included.</summary>
    public IEnumerable<double> Decades()
    {
        for (var power = (int)_low; power <= (int)_high; power++)
        {
            yield return Math.Pow(10, power);
        }
    }

    /// <summary>Returns a value's coordinate, clamped to the axis.</summary>
    public double At(double value)
    {
        var place = _isLogarithmic ? Math.Log10(Math.Max(value, double.Epsilon)) : value;
        return _from + ((Math.Clamp(place, _low, _high) - _low) / (_high - _low) * (_to - _from));
    }
}
