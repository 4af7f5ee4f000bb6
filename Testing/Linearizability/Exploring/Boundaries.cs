using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Finds where a sequence of calls changes an object's behaviour. A quota of 20 races only between its 20th and 21st call, which random
/// programs rarely overlap. With one thread, the 21st call is the first to take the branch that refuses, so it is a boundary.
/// </summary>
internal sealed class Boundaries<TInput>
{
    private readonly Dictionary<SiteId, Branch> _branches = [];
    private int _sequences;

    /// <summary>
    /// Notes what a sequence has reached. In turn, returns its branch that was chosen least often, and the rarest branch of all sequences
    /// (Lemieux and Sen, FairFuzz, ASE 2018). Among equals, the branch that needs more calls wins.
    /// </summary>
    /// <param name="sequence">The calls.</param>
    /// <param name="taken">Each branch with the position of a call that has taken it.</param>
    public Boundary<TInput> Choose(TInput[] sequence, IEnumerable<(SiteId Site, int Position)> taken)
    {
        foreach (var positions in taken.GroupBy(static one => one.Site, static one => one.Position))
        {
            var known = _branches.GetValueOrDefault(positions.Key);
            _branches[positions.Key] = new(new(sequence, [.. positions.Order()]), 1 + (known?.Sequences ?? 0))
            {
                Choices = known?.Choices ?? 0,
            };
        }

        var chosen =
            ++_sequences % 2 == 0
                ? _branches.Values.MinBy(static one => (one.Choices + one.Sequences, -one.Latest.Positions[0]))
                : _branches
                    .Values.Where(one => one.Latest.Sequence == sequence)
                    .MinBy(static one => (one.Choices, -one.Latest.Positions[0]));
        var boundary = chosen?.Latest ?? new(sequence, []);

        // The statements of one block count as one branch.
        foreach (
            var same in _branches.Values.Where(one =>
                one.Latest.Sequence == boundary.Sequence && one.Latest.Positions.SequenceEqual(boundary.Positions)
            )
        )
        {
            same.Choices++;
        }

        return boundary;
    }

    /// <param name="Latest">The last sequence that has reached it.</param>
    /// <param name="Sequences">How many have.</param>
    private sealed record Branch(Boundary<TInput> Latest, int Sequences)
    {
        public int Choices { get; set; }
    }
}
