using System.Globalization;

namespace Walrus.Benchmarks.Broker;

/// <summary>
/// Prints a line for each thing that the broker is to show: the figure, what it is held against, measured beside it, their ratio and the
/// one that is wanted.
/// </summary>
internal sealed class GoalTable(TextWriter output)
{
    public void Head(int runs)
    {
        output.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"# broker: medians of {runs} runs, floors measured in the same runs"));
        Write("what", "measured", "held against", "ratio", "wanted");
    }

    public void Line(string what, string measured, string floor, double ratio, Goal goal) =>
        Write(
            what,
            measured,
            floor,
            ratio.ToString("0.00", CultureInfo.InvariantCulture),
            $"{goal}  {(goal.IsMetBy(ratio) ? "met" : "MISSED")}");

    /// <summary>A line that only informs.</summary>
    public void Line(string what, string measured, string floor, double ratio) =>
        Write(what, measured, floor, ratio.ToString("0.00", CultureInfo.InvariantCulture), "");

    public void Note(string text) => output.WriteLine($"  {text}");

    private void Write(string what, string measured, string floor, string ratio, string wanted) =>
        output.WriteLine($"{what,-66} {measured,-18} {floor,-50} {ratio,6}  {wanted}".TrimEnd());
}
