using Wetware.Linearizability;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Finds a host that faults cannot reach, because its program always ends before they begin. A host that ran during a fault and was not
/// chosen is not reported: that is chance, and reporting it would make a test fail for some seeds.
/// </summary>
internal sealed class FaultCoverage
{
    /// <summary>
    /// The minimum number of runs in which a host must have ended before the first fault. With fewer runs, that may be chance.
    /// </summary>
    private const int RunsMin = 10;

    private readonly SortedDictionary<string, int> _missed = [with(StringComparer.Ordinal)];
    private readonly HashSet<string> _reached = [];

    public void Add(RunResult result)
    {
        foreach (var (host, isExposed) in result.Exposure)
        {
            if (isExposed)
            {
                _reached.Add(host);
            }
            else if (result.Run.Faults.Count > 0)
            {
                _missed[host] = _missed.GetValueOrDefault(host) + 1;
            }
        }
    }

    /// <exception cref="SimulationException">A host's program always ended before the faults began.</exception>
    public void Require(ulong seed, AcceptedGaps accepted)
    {
        foreach (var (host, runs) in _missed.Where(one => one.Value >= RunsMin && !_reached.Contains(one.Key)))
        {
            var gap = new Gap(GapKinds.HostWithoutFault, host);
            if (accepted.Covers(gap))
            {
                continue;
            }

            throw new SimulationException(
                SimulationProblem.Escape,
                $"{gap} in {runs} runs, because its program had always ended before a fault began; "
                    + $"give it more work, or set its {nameof(SimulatedHost.IsSpared)}; {gap.Acceptance}"
            )
            {
                Seed = seed,
            };
        }
    }
}
