using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Consensus;
using Wetware.Raft.Tracking;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Compares the Raft core's ring buffers and arrays with plain lists, while they wrap around, grow and reach their limits.
/// </summary>
internal sealed class BufferTrial(ulong seed)
{
    private Prng _random = new(seed);

    public void Run()
    {
        CheckUnstable();
        CheckRounds();
        CheckInflights();
        CheckPendingReads();
    }

    private void CheckUnstable()
    {
        var (log, model) = (new UnstableLog(new(1)), new List<Entry>());
        for (var step = 1UL; step < 200; step++)
        {
            var (added, first) = (_random.Between(1, 2 + ((int)step / 10)), log.End);
            model.AddRange(Enumerable.Range(0, added).Select(i => new Entry(new(step), first + (ulong)i, default, default)));
            model[^added..].CopyTo(log.Extend(added));
            Unless(log.Slice(log.Offset, log.End).SequenceEqual([.. model]));
            var at = _random.Between(0, model.Count - 1);
            if (_random.Chance(0.2))
            {
                log.TruncateFrom(model[at].Index);
                model = model[..at];
            }
            else
            {
                log.StableTo(model[at].Index, model[at].Term);
                model = model[(at + 1)..];
            }
        }
    }

    private void CheckRounds()
    {
        var (reads, rounds) = (new ReadIndexes(), (ulong)_random.Between(60, 200));
        for (var round = 1UL; round <= rounds; round++)
        {
            reads.StartRound(3 * round);
        }

        for (var round = 1UL; round <= rounds; round++)
        {
            var isKnown = reads.TrySentAt(round, out var tick);
            Unless(!isKnown || tick <= 3 * round);
            UnlessLive(rounds - round >= 64 || (isKnown && tick == 3 * round));
        }
    }

    private void CheckInflights()
    {
        var (countMax, bytesMax) = (_random.Between(35, 70), _random.Between(35, 70));
        var (ring, model) = (new Inflights(countMax, (ulong)bytesMax), new List<(int Last, int Bytes)>());
        for (var index = 1; index < 400; index++)
        {
            if (ring.IsFull || (model.Count > 0 && _random.Chance(0.15)))
            {
                var last = model[0].Last + _random.Between(-1, 4);
                ring.FreeUpTo(new((ulong)last));
                model.RemoveAll(sent => sent.Last <= last);
            }
            else
            {
                model.Add((index, _random.Between(0, 2)));
                ring.Add(new((ulong)index), (ulong)model[^1].Bytes);
            }

            UnlessLive(
                ring.Count == model.Count && ring.IsFull == (model.Count >= countMax || model.Sum(static sent => sent.Bytes) >= bytesMax)
            );
        }
    }

    private void CheckPendingReads()
    {
        var (core, waiting) = (new LoneMember(_random.Next(), isVoter: true).Raft.Core, _random.Between(1, 9));
        core.BecomeCandidate();
        core.Reads.StartRound(0);
        for (var i = 0; i < waiting; i++)
        {
            core.Reads.Wait(default, 0, default);
        }

        for (var i = 0; i < Limits.PendingReadsMax; i++)
        {
            Reading.Request(core, default, 0);
        }

        UnlessLive(core.Reads.Postponed == Limits.PendingReadsMax - waiting);
    }
}
