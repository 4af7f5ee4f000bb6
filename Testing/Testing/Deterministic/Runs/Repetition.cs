namespace Wetware.Testing.Deterministic.Runs;

/// <summary>Whether a failed run could be repeated in a fresh process.</summary>
internal enum Repetition
{
    NotTried,
    Exact,
    OnlyAfterOtherRuns,
    Nondeterministic,
}
