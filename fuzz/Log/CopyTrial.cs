using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Repairs a log with the copies of another member. The log must accept a copy if and only if it is provably the same entry as the one that
/// the log has lost.
/// </summary>
internal sealed class CopyTrial(ulong seed)
{
    private const int Last = 8;
    private const int Comparisons = 200;

    private Prng _random = new(seed);

    public void Run()
    {
        for (var i = 0; i < Comparisons; i++)
        {
            CompareTerms();
        }

        Restore(losesBatch: false);
        Restore(losesBatch: true);
    }

    private static LogTerms Describe(ulong[] terms, int commit, IEnumerable<int> known) =>
        new(
            default,
            new((ulong)commit),
            [
                .. known
                    .GroupBy(index => terms[index])
                    .Select(static run => new TermRange(new(run.Key), new((ulong)run.Min()), new((ulong)run.Max()))),
            ]
        );

    /// <summary>Draws the term of each index from 1 on. All are even, which leaves the odd terms to a log that diverges.</summary>
    private ulong[] DrawTerms()
    {
        var terms = new ulong[Last + 1];
        terms[0] = 2;
        for (var index = 1; index <= Last; index++)
        {
            terms[index] = terms[index - 1] + (ulong)(2 * _random.Between(0, 1));
        }

        return terms;
    }

    /// <summary>Two logs share a prefix. One knows only some of its own terms, and learns from the other.</summary>
    private void CompareTerms()
    {
        var own = DrawTerms();
        var shared = _random.Between(0, Last);
        ulong[] other = [.. own.Select((term, index) => index <= shared ? term : own[shared] + 1)];
        int[] known = [.. Enumerable.Range(1, Last).Where(_ => _random.Between(0, 2) == 0)];
        var commit = _random.Between(0, Last);
        var otherCommit = _random.Between(0, shared);
        var merged = Describe(own, commit, known).With(Describe(other, otherCommit, Enumerable.Range(1, Last)));
        var proved = known.Where(index => index <= shared).Append(Math.Min(commit, otherCommit)).Max();
        TrialFailure.Unless(merged.Commit.Value <= (ulong)Math.Max(commit, otherCommit));
        TrialFailure.UnlessLive(merged.Commit.Value >= (ulong)Math.Max(commit, Math.Min(proved, otherCommit)));
        for (var index = 1; index <= Last; index++)
        {
            var at = new LogIndex((ulong)index);
            TrialFailure.Unless(!merged.Contradicts(at, new(own[index])));
            TrialFailure.Unless(index <= shared || !merged.Includes(at, new(other[index])));
            if (index <= proved || known.Contains(index))
            {
                TrialFailure.UnlessLive(merged.Includes(at, new(own[index])));
                TrialFailure.UnlessLive(merged.Contradicts(at, new(own[index] - 1)) && merged.Contradicts(at, new(own[index] + 1)));
            }
        }
    }

    private void Restore(bool losesBatch)
    {
        var terms = DrawTerms();
        var disk = WriteAndDamage(terms, victim: (ulong)_random.Between(2, Last - 1), losesBatch);
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            var group = log.Group(new(1));
            var unreadable = group.Unknown().Select(static entry => entry.Index.Value).ToArray();
            group.DoubtBehindLost();
            var repair = group.Repair()!;
            repair.Learn(Describe(terms, commit: 1, Enumerable.Range(1, Last)));
            TrialFailure.Unless(!repair.HasRestored && !repair.TryRestore(Logs.Entry(terms[1], 1)));
            foreach (var index in unreadable)
            {
                TrialFailure.UnlessLive(repair.Next?.Value == index);
                TrialFailure.Unless(!repair.TryRestore(Logs.Entry(terms[index] + 1, index)));
                TrialFailure.UnlessLive(repair.TryRestore(Logs.Entry(terms[index], index)));
            }

            // A damaged payload is overwritten and synced at once. A lost record is appended, and needs the next flush.
            TrialFailure.UnlessExactly(repair.HasRestored, isAllowed: !losesBatch);
            log.Commit();
            TrialFailure.UnlessLive(repair.HasRestored && repair.Next is null);
            disk.Crash();
        }

        using var again = WriteAheadLog.Open(disk, Logs.Small);
        TrialFailure.Unless(Logs.Dump(again.Group(new(1))).Select(static entry => entry.Term).SequenceEqual(terms.Skip(1)));
    }

    private SimulatedDisk WriteAndDamage(ulong[] terms, ulong victim, bool losesBatch)
    {
        var disk = new SimulatedDisk(seed) { IsPrompt = true };
        var batches = new ulong[Last + 1];
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            for (var index = 1UL; index <= Last; index++)
            {
                log.Group(new(1)).Append(terms[index], index, index);
                log.Group(new(1)).SetHardState(new(new(terms[index]), default, new(1)));
                batches[index] = log.OpenBatch;
                log.Commit();
            }
        }

        if (losesBatch)
        {
            TrialFailure.Unless(Logs.TryLose(disk, batches[victim]));
        }
        else
        {
            var (name, at) = Logs.Find(disk, Logs.Entry(terms[victim], victim).Data);
            disk.CorruptAt(name, at);
        }

        return disk;
    }
}
