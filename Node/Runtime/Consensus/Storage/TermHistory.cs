using Wetware.Core;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The first index of each recent term in the applied log. It is a part of each snapshot, so that a member can tell whether a snapshot
/// contains its own entries. Immutable.
/// </summary>
/// <param name="numbers">The first index and the term of each, the latest last.</param>
internal sealed class TermHistory(ulong[] numbers)
{
    /// <summary>
    /// The maximum number of terms that are kept. A member that has missed more elections installs a snapshot without comparing it with its
    /// own entries.
    /// </summary>
    private const int TermsMax = 256;

    public IReadOnlyList<ulong> Numbers => numbers;

    /// <summary>Adds the first entry of a term.</summary>
    public TermHistory With(LogIndex first, Term term)
    {
        Invariant.Check(first > LogIndex.Zero);
        return new([.. numbers.TakeLast(2 * (TermsMax - 1)), first.Value, term.Value]);
    }

    /// <summary>Whether the entry at an applied index is known to have a term other than the given one.</summary>
    public bool Contradicts(LogIndex index, Term term)
    {
        for (var i = numbers.Length - 2; i >= 0; i -= 2)
        {
            if (numbers[i] <= index.Value)
            {
                return numbers[i + 1] != term.Value;
            }
        }

        return false;
    }
}
