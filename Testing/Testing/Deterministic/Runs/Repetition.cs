namespace Wetware.Testing.Deterministic.Runs;

/// <summary>What fresh processes have made of a failed run.</summary>
internal enum Repetition
{
    NotTried,
    Exact,
    OnlyAfterOtherRuns,
    Nondeterministic,
}
