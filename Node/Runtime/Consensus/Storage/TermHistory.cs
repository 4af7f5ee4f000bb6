using Wetware.Core;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The first index of each recent term in the applied log. It is a part of each snapshot, so that a member can tell whether a leader's
/// snapshot includes the entries that the member has applied. Immutable.
/// </summary>
/// <param name="numbers">Two numbers for each term: its first index, and then the term. The latest term is last.</param>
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
