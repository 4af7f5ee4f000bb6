namespace Wetware.Bench.Measurements;

/// <summary>Separates the cost of sequential calls from that of other work, which runs during only some of them.</summary>
internal static class TypicalCost
{
    /// <summary>Takes the median cost of the calls at each position in a batch, and returns the mean of these medians.</summary>
    /// <remarks>
    /// With batches of two, the costs 300, 100, 300, 9100, 300, 100 give 200. The first calls of the batches cost 300, because they fetch
    /// the batch. The second calls cost 100, except for one during which a periodic job ran. The mean of all calls would count that job,
    /// and with longer batches their median would miss the fetching.
    /// </remarks>
    /// <param name="costs">The cost of each call, in order.</param>
    /// <param name="batch">The number of calls after which their pattern repeats.</param>
    public static double Of(IEnumerable<long> costs, int batch) =>
        costs
            .Index()
            .GroupBy(call => call.Index % batch, static call => call.Item)
            .Average(static position => position.Order().ElementAt(position.Count() / 2));
}
