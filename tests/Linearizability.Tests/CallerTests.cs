using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>A test says who may call what, and what must hold at the end.</summary>
public sealed class CallerTests
{
    private static readonly FuzzOptions s_real = new()
    {
        Seed = 1,
        Programs = 10,
        ShrinkTimeout = TimeSpan.FromSeconds(1),
        ReportFolder = null,
    };

    [Fact]
    public void A_single_caller_can_overlap_with_the_work_of_its_object() =>
        Passes(Linearizable.Of(() => new Prefetcher()).Operation(prefetcher => prefetcher.Next()).SingleCaller());

    [Fact]
    [SuppressMessage("Usage", "xUnit1051", Justification = "The manual shows this code.")]
    public void A_ring_is_correct_for_one_producer_and_one_consumer()
    {
        var options = Brief;
        Linearizable
            .Of(() => new Ring())
            .Operation((Ring ring, int item) => ring.TryAdd(item))
            .SingleCaller()
            .Operation(ring => ring.TryTake())
            .SingleCaller()
            .Invariant(ring => ring.Count <= Ring.Capacity)
            .Explore(options);

        Fails(Linearizable.Of(() => new Ring()).Operation(ring => ring.TryAdd(1)).Operation(ring => ring.TryTake()).SingleCaller());
    }

    [Fact]
    public void Shrinking_keeps_the_callers()
    {
        var report = Fails(RingOf(publishesEarly: true));
        Assert.DoesNotMatch(@"TryAdd.*\|.*TryAdd", report);
        Assert.Matches(@"TryAdd.*\|.*TryTake|TryTake.*\|.*TryAdd", report);
    }

    [Fact]
    public void Operations_of_a_group_share_their_caller()
    {
        Passes(TestOf("reader"));
        Fails(TestOf(null));

        static Linearizable<Channel<int>> TestOf(string? group) =>
            Linearizable
                .Of(() => Channel.CreateUnbounded<int>(new() { SingleReader = true }))
                .Operation(channel => channel.Writer.TryWrite(1))
                .Operation(channel => channel.Reader.TryRead(out _))
                .SingleCaller(group)
                .Operation(channel => channel.Reader.TryRead(out var item) ? item : 0)
                .SingleCaller(group);
    }

    [Fact]
    public void An_operation_can_run_once()
    {
        var test = Linearizable
            .Of(() => new int[1])
            .Operation(counts => Volatile.Read(ref counts[0]))
            .Invariant(counts => counts[0] <= 1)
            .Operation(counts => Interlocked.Increment(ref counts[0]));
        Passes(test.Once());
        Assert.StartsWith("the invariant 'counts[0] <= 1' does not hold after all calls", Fails(test), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => Linearizable.Of(() => 0).Once());
    }

    [Fact]
    public void An_invariant_can_assert_and_await()
    {
        var test = Linearizable.Of(() => new int[2]).Operation(Count);
        Assert.StartsWith(
            "the invariant threw EqualException",
            Fails(test.Invariant(all => Assert.Equal(all[0], all[1]))),
            StringComparison.Ordinal
        );
        Fails(test.Invariant(all => Task.Run(() => all[0] == all[1])));

        static void Count(int[] all)
        {
            Interlocked.Increment(ref all[0]);
            all[1]++;
        }
    }

    [Fact]
    [Long]
    public void Real_threads_follow_the_same_rules()
    {
        var stop = TestContext.Current.CancellationToken;
        Assert.Equal(2, RingOf(publishesEarly: false).Fuzz(s_real, stop).Operations.Count);
        var failure = Assert.Throws<LinearizabilityException>(() =>
            RingOf(publishesEarly: false).Invariant(ring => ring.Count < 2).Fuzz(s_real, stop)
        );
        Assert.StartsWith("the invariant 'Count < 2' does not hold", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disposal_may_wait_where_it_waits_with_one_thread()
    {
        var test = Linearizable.Of(() => new Gate()).Operation(gate => gate.TryEnter());
        Assert.Contains("the disposal", Assert.Single(Passes(test).Unchecked).Name, StringComparison.Ordinal);
        Assert.StartsWith("deadlock", Fails(Linearizable.Of(() => new Gate()).Operation(gate => gate.Visit())), StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public void A_disposal_that_waits_does_not_hang_real_threads()
    {
        var summary = Linearizable
            .Of(() => new Gate())
            .Operation(gate => gate.TryEnter())
            .Fuzz(s_real with { ClientsMax = 1 }, TestContext.Current.CancellationToken);
        Assert.Contains("the disposal", Assert.Single(summary.Unchecked).Name, StringComparison.Ordinal);
    }

    [Fact]
    public void Threads_that_spin_for_a_lock_do_not_starve_its_owner() =>
        Passes(
            Linearizable
                .Of(() => new int[40])
                .Operation(cells =>
                {
                    while (Interlocked.CompareExchange(ref cells[0], 1, 0) == 1)
                    {
                        Thread.Yield();
                    }

                    Work(cells);
                    Volatile.Write(ref cells[0], 0);
                }),
            Brief with
            {
                Programs = 60,
                Accepts = GapKinds.UncomparedResult.For("void"),
            }
        );

    /// <summary>Many accesses at places of their own, since a schedule preempts the first visits of a place most.</summary>
    private static void Work(int[] cells)
    {
        var table = new System.Collections.Concurrent.ConcurrentDictionary<int, int>(1, 1);
        for (var at = 1; at < cells.Length; at++)
        {
            table[at] = cells[at]++;
        }
    }

    private static Linearizable<Ring> RingOf(bool publishesEarly) =>
        Linearizable
            .Of(() => new Ring(publishesEarly))
            .Operation(ring => ring.TryAdd(7))
            .SingleCaller()
            .Operation(ring => ring.TryTake())
            .SingleCaller();

    private sealed class Ring(bool publishesEarly = false)
    {
        public const int Capacity = 2;

        private readonly int[] _items = new int[Capacity];
        private int _head;
        private int _tail;

        public int Count => _tail - _head;

        public bool TryAdd(int item)
        {
            var tail = _tail;
            if (tail - Volatile.Read(ref _head) == Capacity)
            {
                return false;
            }

            Volatile.Write(ref _tail, publishesEarly ? tail + 1 : tail);
            _items[tail % Capacity] = item;
            Volatile.Write(ref _tail, tail + 1);
            return true;
        }

        public int? TryTake()
        {
            if (_head == Volatile.Read(ref _tail))
            {
                return null;
            }

            var item = _items[_head % Capacity];
            Volatile.Write(ref _head, _head + 1);
            return item;
        }
    }

    /// <summary>Its disposal waits until nobody is inside.</summary>
    private sealed class Gate : IAsyncDisposable
    {
        private int _inside;

        public bool TryEnter() => Interlocked.Exchange(ref _inside, 1) == 0;

        public void Visit()
        {
            _inside++;
            _inside--;
        }

        public ValueTask DisposeAsync() => _inside == 0 ? default : new(new TaskCompletionSource().Task);
    }

    private sealed class Prefetcher
    {
        private Task<int> _next = Task.FromResult(0);
        private int _count;

        public int Next()
        {
            var value = _next.GetAwaiter().GetResult();
            _next = Task.Run(() => Interlocked.Increment(ref _count));
            return value;
        }
    }
}
