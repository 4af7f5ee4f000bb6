namespace Wetware.Fuzz.Membership;

/// <summary>
/// Measures the randomness of simulated peer sampling, in which each node keeps a small sample of its peers, called its view. Three numbers
/// matter. They are about one if views are independent uniform samples, and grow with any bias: the spread of in-degrees divided by that of
/// a random graph; the chi-square of samples divided by its degrees of freedom; and the same for the samples of each node over time, which
/// detects nodes that always see the same few peers.
/// </summary>
/// <param name="InDegreeMean">The average number of views that contain a node.</param>
/// <param name="InDegreeSpread">The standard deviation of this number at one moment, averaged over moments.</param>
/// <param name="InDegreeMost">The highest number of views that contained a node at one moment.</param>
/// <param name="RandomSpread">The standard deviation of in-degrees for random views.</param>
/// <param name="Persistence">
/// The variance of the average in-degrees of nodes, times the number of moments, divided by the variance at one moment. It is large if some
/// nodes are always known better.
/// </param>
/// <param name="Samples">The chi-square of how often each node was sampled, divided by its degrees of freedom.</param>
/// <param name="OwnSamples">
/// The chi-square of how often each node was sampled by each other node, divided by its degrees of freedom.
/// </param>
internal readonly record struct PexMeasure(
    double InDegreeMean,
    double InDegreeSpread,
    int InDegreeMost,
    double RandomSpread,
    double Persistence,
    double Samples,
    double OwnSamples
)
{
    /// <summary>Measures a simulation in which all nodes run, at moments with the given number of rounds between them.</summary>
    internal static PexMeasure Of(PexSimulation sim, int moments, int roundsApart)
    {
        var count = sim.Nodes.Count;
        var (sum, spread, most) = (new double[count], 0.0, 0);
        var sampled = new int[count, count];
        for (var moment = 0; moment < moments; moment++)
        {
            sim.RunRounds(roundsApart);
            var degrees = sim.InDegrees();
            spread += Math.Sqrt(Variance([.. degrees.Select(degree => (double)degree)]));
            most = Math.Max(most, degrees.Max());
            for (var i = 0; i < count; i++)
            {
                sum[i] += degrees[i];
                if (sim.Sample(sim.Nodes[i]) is >= 0 and var sample)
                {
                    sampled[i, sample]++;
                }
            }
        }

        spread /= moments;
        var mean = sum.Average() / moments;
        return new PexMeasure(
            mean,
            spread,
            most,
            Math.Sqrt(mean * (1 - (mean / (count - 1)))),
            Variance(sum) / moments / (spread * spread),
            OfAll(sampled, moments),
            OfEach(sampled, moments)
        );
    }

    /// <summary>
    /// The highest plausible chi-square per degree of freedom. Chance exceeds it once in a million, for a normal distribution.
    /// </summary>
    internal static double ChiSquareMax(double freedom) => 1 + (4.75 * Math.Sqrt(2 / freedom));

    /// <summary>
    /// The highest plausible ratio of a measured standard deviation to the true one, at the odds of <see cref="ChiSquareMax"/>. For
    /// example, 48 nodes at 60 moments give 2,820 degrees of freedom, so even a random graph can measure 1.06 times its own spread.
    /// </summary>
    internal static double SpreadMax(double freedom) => Math.Sqrt(ChiSquareMax(freedom));

    private static double OfAll(int[,] sampled, int moments)
    {
        var count = sampled.GetLength(0);
        var chi = 0.0;
        for (var of = 0; of < count; of++)
        {
            var seen = 0;
            for (var by = 0; by < count; by++)
            {
                seen += sampled[by, of];
            }

            chi += (seen - moments) * (double)(seen - moments) / moments;
        }

        return chi / (count - 1);
    }

    private static double OfEach(int[,] sampled, int moments)
    {
        var count = sampled.GetLength(0);
        var expected = moments / (double)(count - 1);
        var chi = 0.0;
        for (var by = 0; by < count; by++)
        {
            for (var of = 0; of < count; of++)
            {
                chi += by == of ? 0 : (sampled[by, of] - expected) * (sampled[by, of] - expected) / expected;
            }
        }

        return chi / (count * (count - 2.0));
    }

    private static double Variance(double[] values)
    {
        var mean = values.Average();
        return values.Sum(value => (value - mean) * (value - mean)) / values.Length;
    }
}
