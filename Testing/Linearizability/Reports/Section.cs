namespace Wetware.Linearizability.Reports;

/// <summary>
/// A section of a report: some operations on one independent part of the object, and a valid order of them or of a prefix of them.
/// </summary>
/// <param name="Title">What it shows.</param>
/// <param name="Initial">The model's first state.</param>
/// <param name="Bars">The operations.</param>
internal sealed record Section(string Title, string Initial, Bar[] Bars)
{
    public IEnumerable<Bar> Order => Bars.Where(static bar => bar.Place > 0).OrderBy(static bar => bar.Place);
}
