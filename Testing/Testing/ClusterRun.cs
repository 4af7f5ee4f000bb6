using Wetware.Linearizability;

namespace Wetware.Testing;

/// <summary>A run of <see cref="ClusterSimulator"/>.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Schedule">A hash of which thread ran at which time. Equal runs have equal hashes.</param>
/// <param name="Steps">How often the scheduler chose a thread.</param>
/// <param name="Elapsed">How long the run took in virtual time.</param>
public sealed record ClusterRun(ulong Seed, ulong Schedule, long Steps, TimeSpan Elapsed)
{
    /// <summary>The generated faults that its hosts have received.</summary>
    public IReadOnlyList<InjectedFault> Faults
    {
        get;
        init => field = new ValueList<InjectedFault>(value);
    } = ValueList<InjectedFault>.None;

    /// <summary>The statuses of the responses that its hosts have sent. Only HTTP/1 without TLS is counted.</summary>
    public IReadOnlyList<ResponseCount> Responses
    {
        get;
        init => field = new ValueList<ResponseCount>(value);
    } = ValueList<ResponseCount>.None;

    /// <summary>What it has not checked, such as a host that no fault has hit.</summary>
    public IReadOnlyList<Gap> Unchecked
    {
        get;
        init => field = new ValueList<Gap>(value);
    } = ValueList<Gap>.None;
}
