using Wetware.Linearizability.Fuzzing;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>What a test without a model tells its user, and that its advice works.</summary>
public sealed class ReportTests
{
    private static readonly ExploreOptions s_thorough = Brief with { Programs = 300, ShrinkSchedules = 0 };

    [Fact]
    public void A_result_that_time_excuses_is_named_and_an_invariant_then_finds_its_race()
    {
        Assert.Matches(
            @"a wrong result of Total\(\) were not judged; .* check it in an Invariant \[GapKinds\.TimeAssumption\]",
            Passes(TestOf(checksAgain: false), s_thorough).ToString()
        );
        Assert.StartsWith("the invariant", Fails(Advised(checksAgain: false), s_thorough), StringComparison.Ordinal);
        Assert.DoesNotContain(Passes(Advised(checksAgain: true), s_thorough).Unchecked, static gap =>
            gap.Name == "a wrong result of Total()"
        );

        static Linearizable<Seats> Advised(bool checksAgain) => TestOf(checksAgain).Invariant(seats => seats.Total() == Seats.Count);

        static Linearizable<Seats> TestOf(bool checksAgain) =>
            Linearizable
                .Of(() => new Seats(checksAgain))
                .Operation((Seats seats, bool order) => seats.Hold(order))
                .Operation((Seats seats, bool order) => seats.Confirm(order))
                .Operation(seats => seats.Total());
    }

    [Fact]
    public void An_id_is_listed_as_checked_for_duplicates_with_the_kind_that_rejects_it()
    {
        var test = Linearizable.Of(() => new object()).Operation(_ => Guid.NewGuid()).Operation(_ => DateTime.UtcNow);
        var summary = Passes(test).ToString();
        Assert.Matches(@"\nunchecked: .*NewGuid.*checked only for duplicates \[GapKinds\.UncomparedResult\]", summary);
        Assert.Matches(@"\nunchecked: .*UtcNow.*differs between runs \[GapKinds\.UncomparedResult\]", summary);
        Assert.Contains(
            "reject UncomparedResult",
            Fails(test, Brief with { Rejects = GapKinds.UncomparedResult }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_slot_must_be_read_before_its_index_hands_it_over()
    {
        Assert.StartsWith("not linearizable", Fails(TestOf(readsFirst: false), s_thorough), StringComparison.Ordinal);
        Passes(TestOf(readsFirst: true), s_thorough with { Programs = 60 });

        static Linearizable<Slot> TestOf(bool readsFirst) =>
            Linearizable
                .Of(() => new Slot(readsFirst))
                .Operation((Slot slot, int item) => slot.TryPut(item))
                .SingleCaller()
                .Operation(slot => slot.Take())
                .SingleCaller();
    }

    [Fact]
    public void A_deadlock_names_no_model()
    {
        var test = Linearizable.Of(() => new Locks()).Operation((Locks locks, bool isReversed) => locks.TakeBoth(isReversed));
        Assert.StartsWith("deadlock: all threads wait\n", Fails(test), StringComparison.Ordinal);
    }

    [Fact]
    public void The_table_wraps_a_long_cell_and_shows_a_wait_between_the_calls_that_it_separates()
    {
        var padding = new string('x', 64);
        Operation<int, string>[] history = [new(0, 1, "a", 1, 2), new(0, 2, $"{padding} middle", 3, 8), new(1, 3, "b", 5, 6)];
        var table = CallTable.Of(
            new ConcurrentProgram<int>(
                [1],
                [
                    [2],
                    [3],
                ],
                []
            ),
            history,
            [new(4, TimeSpan.FromSeconds(30))]
        );
        string[] expected =
        [
            "client 0|client 1",
            "1 -> \"a\"|",
            "2 ->|",
            $"\"{padding[..57]}|",
            $"{padding[57..]} middle\"|",
            "|wait 30 s",
            "|3 -> \"b\"",
        ];
        Assert.Equal(
            expected,
            table
                .Split('\n')
                .Where(static row => !row.Contains("--", StringComparison.Ordinal))
                .Select(static row => string.Join('|', row.Split('|', StringSplitOptions.TrimEntries)[1..^1]))
        );
    }

    /// <summary>A timer frees the seats that are held and not sold.</summary>
    private sealed class Seats : IDisposable
    {
        public const int Count = 5;

        private readonly HashSet<bool> _held = [];
        private readonly Timer _timer;
        private int _free = Count;
        private int _sold;

        public Seats(bool checksAgain) => _timer = new(_ => Sweep(checksAgain), null, 30_000, 30_000);

        public bool Hold(bool order)
        {
            lock (_held)
            {
                if (_free == 0 || !_held.Add(order))
                {
                    return false;
                }

                _free--;
                return true;
            }
        }

        public bool Confirm(bool order)
        {
            lock (_held)
            {
                if (!_held.Remove(order))
                {
                    return false;
                }

                _sold++;
                return true;
            }
        }

        public int Total()
        {
            lock (_held)
            {
                return _free + _sold + _held.Count;
            }
        }

        public void Dispose() => _timer.Dispose();

        private void Sweep(bool checksAgain)
        {
            bool[] expired;
            lock (_held)
            {
                expired = [.. _held];
            }

            foreach (var order in expired)
            {
                lock (_held)
                {
                    if (_held.Remove(order) || !checksAgain)
                    {
                        _free++;
                    }
                }
            }
        }
    }

    private sealed class Slot(bool readsFirst)
    {
        private readonly int[] _items = [0];
        private volatile bool _isFull;

        public bool TryPut(int item)
        {
            if (_isFull)
            {
                return false;
            }

            _items[0] = item;
            _isFull = true;
            return true;
        }

        public int Take()
        {
            if (!_isFull)
            {
                return 0;
            }

            if (!readsFirst)
            {
                _isFull = false;
                return _items[0];
            }

            var item = _items[0];
            _isFull = false;
            return item;
        }
    }

    private sealed class Locks
    {
        private readonly Lock _one = new();
        private readonly Lock _other = new();

        public bool TakeBoth(bool isReversed)
        {
            lock (isReversed ? _other : _one)
            {
                lock (isReversed ? _one : _other)
                {
                    return isReversed;
                }
            }
        }
    }
}
