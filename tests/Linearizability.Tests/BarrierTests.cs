using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A read that may miss a write fails the test if its old value gives a wrong result.</summary>
public sealed class BarrierTests
{
    private static readonly ExploreOptions s_options = Strict with { Programs = 5 };

    /// <summary>What a writer does, and what a reader does at the same time.</summary>
    private static readonly Dictionary<string, (Action<Shared> Writer, Action<Shared> Reader)> s_wrong = new(StringComparer.Ordinal)
    {
        ["plain flag"] = (one => one.Publish(() => one.Flag = true), one => one.Use(one.Flag)),
        ["no release"] = (one => one.Publish(() => one.Flag = true), one => one.Use(Volatile.Read(ref one.Flag))),
        ["no acquire"] = (one => one.Publish(() => Volatile.Write(ref one.Flag, true)), one => one.Use(one.Flag)),
        ["no acquire before an element"] = (one => one.Enqueue(), one => Assert.True(one.Count == 0 || one.Slots[0].Item == 1)),
        ["no acquire before a reference"] = (one => one.Install(), one => _ = one.Count > 0 ? one.Node!.Value : 0),
        ["a reference as the flag of another field"] = (one => one.Publish(() => one.Node = new()), one => one.Use(one.Node is not null)),
        ["double check of a flag"] = (one => one.InitializeByFlag(), one => one.InitializeByFlag()),
        ["cached nullable flag"] = (one => one.Known ??= true, one => Assert.True(one.Known ??= true)),
        ["spin on a plain read"] = (one => Volatile.Write(ref one.Flag, true), one => one.Spin()),
        ["field of a struct"] = (one => one.SetSlots(), one => Assert.True(one.Slots[1].Item <= one.Slots[0].Item)),
        ["static field"] = (_ => Shared.Configure(), _ => Assert.True(Shared.Mode == 0 || Shared.Name is not null)),
        ["flag of a reference that is a reference"] = (one => one.Link(), one => Assert.True(one.Next is null || one.Node is not null)),
        ["flag of a collection"] = (one => one.Fill(), one => Assert.True(!one.Flag || one.Names.ContainsKey(1))),
        ["flag that a loop polls"] = (one => one.Flag = true, one => one.Poll()),
        ["plain release of a spin lock"] = (one => one.AddUnderSpinLock(), one => one.AddUnderSpinLock()),
        ["no fence between a write and a read"] = (one => one.Enter(0, static () => { }), one => one.Enter(1, static () => { })),
        ["seqlock without a barrier"] = (one => one.WriteVersioned(), one => one.ReadVersioned(static () => { })),
    };

    private static readonly Dictionary<string, (Action<Shared> Writer, Action<Shared> Reader)> s_right = new(StringComparer.Ordinal)
    {
        ["volatile flag"] = (one => one.Publish(() => one.VolatileFlag = true), one => one.Use(one.VolatileFlag)),
        ["Volatile"] = (one => one.Publish(() => Volatile.Write(ref one.Flag, true)), one => one.Use(Volatile.Read(ref one.Flag))),
        ["fences"] = (one => one.Publish(one.SetAfterFence), one => one.Use(one.GetBeforeFence())),
        ["lock"] = (one => Locked(one, () => one.Data++), one => Locked(one, () => one.Data++)),
        ["count of a monitor's waiters"] = (one => Locked(one.Slots, one.Sleep), one => Locked(one.Node ?? (object)one.Slots, one.Wake)),
        ["published object"] = (one => one.Node = new() { Value = 1 }, one => _ = one.Node?.Value),
        ["published collection"] = (one => one.Nodes = [new() { Value = 1 }], one => _ = one.Nodes.Sum(static node => node.Value)),
        ["lazy reference"] = (one => _ = (one.Node ??= new() { Value = 1 }).Value, one => _ = (one.Node ??= new() { Value = 1 }).Value),
        ["double check of a reference"] = (one => one.InitializeByReference(), one => one.InitializeByReference()),
        ["cached hash code"] = (one => one.Hash(), one => one.Hash()),
        ["cached byte"] = (one => one.Sign(), one => one.Sign()),
        ["counter with a plain read"] = (one => Interlocked.Increment(ref one.Count), one => one.Use(one.Count == 2)),
        ["compare and swap"] = (one => one.Double(), one => one.Double()),
        ["peek before a lock"] = (
            one => Locked(one, () => one.Data = 1),
            one => Locked(one.Data < 2 ? one : new object(), () => one.Data = 2)
        ),
        ["seqlock"] = (one => one.WriteVersioned(), one => one.ReadVersioned(static () => Interlocked.MemoryBarrier())),
        ["concurrent queue"] = (one => one.Publish(() => one.Queue.Enqueue(1)), one => one.Use(one.Queue.TryDequeue(out _))),
        ["task"] = (one => one.Publish(one.Done.SetResult), one => one.Use(one.Done.Task.IsCompleted)),
        ["await"] = (one => one.AwaitAsync().Wait(), _ => { }),
        ["lazy value"] = (one => one.Use(one.Lazy.Value), one => one.Use(one.Lazy.Value)),
        ["pooled array"] = (_ => Shared.Borrow(), _ => Shared.Borrow()),
        ["neighbouring elements"] = (one => one.Slots[0].Set(), one => one.Slots[1].Set()),
        ["volatile read of a locked counter"] = (one => Locked(one, () => one.Data++), one => _ = Volatile.Read(ref one.Data)),
        ["fence between a write and a read"] = (
            one => one.Enter(0, static () => Thread.MemoryBarrier()),
            one => one.Enter(1, static () => Thread.MemoryBarrier())
        ),
        ["same constant"] = (one => one.Close(), one => one.Close()),
        ["flag that guards nothing"] = (one => one.Flag = true, one => _ = one.Flag),
        ["volatile flag of a collection"] = (
            one => one.FillAndRelease(),
            one => Assert.True(!one.VolatileFlag || one.Names.ContainsKey(1))
        ),
        ["fence of the process"] = (
            one => one.Enter(0, static () => Interlocked.MemoryBarrierProcessWide()),
            one => one.Enter(1, static () => { })
        ),
        ["field of the thread"] = (_ => Shared.Own++, _ => Shared.Own++),
    };

    public static TheoryData<string> Wrong => [.. s_wrong.Keys];

    public static TheoryData<string> Right => [.. s_right.Keys];

    [Theory]
    [MemberData(nameof(Wrong))]
    public void A_missing_barrier_fails_the_test(string name)
    {
        var (writer, reader) = s_wrong[name];
        Assert.StartsWith("missing barrier", Fails(() => RunAsync(writer, reader), s_options), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Right))]
    public void A_correct_idiom_is_not(string name)
    {
        var (writer, reader) = s_right[name];
        Assert.NotEqual(0, Passes(() => RunAsync(writer, reader), s_options with { Rejects = GapKinds.MissingBarrier }).Runs);
    }

    [Fact]
    public void It_fails_with_both_places_and_a_trace()
    {
        var test = Linearizable
            .Of(() => new Shared())
            .Operation(one => one.Flag ? one.Data : -1)
            .Operation(one => one.Publish(() => one.Flag = true));
        Assert.Matches(
            @"(?s)^missing barrier: nothing orders 'write Data' at BarrierTests\.cs:\d+ and 'read Data' at .*make that volatile.*not linearizable.*read Data = 0",
            Classes.Fails(test)
        );
        Assert.Throws<ArgumentException>(() =>
            Classes.Passes(test, new() { Rejects = GapKinds.MissingBarrier, Accepts = GapKinds.MissingBarrier })
        );
    }

    private static Task RunAsync(Action<Shared> writer, Action<Shared> reader)
    {
        var one = new Shared();
        return InParallelAsync(() => writer(one), () => reader(one));
    }

    private struct Slot
    {
        public int Item;

        public void Set() => Item = 1;
    }

    private sealed class Node
    {
        public int Value { get; set; }
    }

    private sealed class Shared
    {
        private sbyte _sign;

        public static int Mode;
        public static string? Name;

        [ThreadStatic]
        public static int Own;

        public int Data;
        public int Count;
        public bool Flag;
        public volatile bool VolatileFlag;

        public Shared() => Lazy = new(() => ++Data > 0);

        public Node? Node { get; set; }

        public Node? Next { get; set; }

        public Dictionary<int, string> Names { get; } = [];

        public ImmutableArray<Node> Nodes { get; set; } = [];

        public Slot[] Slots { get; } = new Slot[2];

        public ConcurrentQueue<int> Queue { get; } = [];

        public TaskCompletionSource Done { get; } = new();

        public Lazy<bool> Lazy { get; }

        public static void Configure()
        {
            Name = "a";
            Mode = 1;
        }

        public static void Borrow()
        {
            var array = ArrayPool<int>.Shared.Rent(1);
            array[0]++;
            ArrayPool<int>.Shared.Return(array);
        }

        public void Publish(Action signal)
        {
            Data = 1;
            signal();
        }

        public void Use(bool isReady) => Assert.True(!isReady || Data == 1);

        public void Enqueue()
        {
            Slots[0].Item = 1;
            Volatile.Write(ref Count, 1);
        }

        public void Install()
        {
            Node = new();
            Volatile.Write(ref Count, 1);
        }

        public void SetAfterFence()
        {
            Thread.MemoryBarrier();
            Flag = true;
        }

        public bool GetBeforeFence()
        {
            var flag = Flag;
            Thread.MemoryBarrier();
            return flag;
        }

        public void Sleep()
        {
            Count++;
            while (!Flag)
            {
                Monitor.Wait(Slots);
            }
        }

        public void Wake()
        {
            Flag = true;
            if (Count > 0)
            {
                Monitor.Pulse(Slots);
            }
        }

        public void InitializeByFlag()
        {
            if (!Flag)
            {
                Locked(this, () =>
                {
                    Node ??= new();
                    Flag = true;
                });
            }

            Assert.NotNull(Node);
        }

        public void InitializeByReference()
        {
            if (Node is null)
            {
                Locked(this, () => Node ??= new() { Value = 1 });
            }

            Assert.Equal(1, Node!.Value);
        }

        public void Spin()
        {
            while (!Flag) { }
        }

        public void Poll()
        {
            while (!Flag)
            {
                Thread.Sleep(1);
            }
        }

        public void SetSlots()
        {
            Slots[0].Set();
            Slots[1].Set();
        }

        public void Link()
        {
            Node = new();
            Next = new();
        }

        public void Fill()
        {
            Names.Add(1, "a");
            Flag = true;
        }

        public void FillAndRelease()
        {
            Names.Add(1, "a");
            VolatileFlag = true;
        }

        public void AddUnderSpinLock()
        {
            while (Interlocked.CompareExchange(ref Count, 1, 0) != 0) { }

            var turn = ++Data;
            Count = 0;
            Assert.Equal(0, Interlocked.Exchange(ref Slots[turn - 1].Item, 1));
        }

        /// <summary>At most one of two threads may find that the other has not raised its flag.</summary>
        public void Enter(int own, Action barrier)
        {
            Volatile.Write(ref Slots[own].Item, 1);
            barrier();
            Assert.True(Volatile.Read(ref Slots[1 - own].Item) == 1 || Interlocked.Increment(ref Count) == 1);
        }

        public void Close()
        {
            Data = 1;
            Interlocked.CompareExchange(ref Count, 1, 0);
            Assert.Equal(1, Data);
        }

        public bool? Known { get; set; }

        public int Sign() => _sign != 0 ? _sign : _sign = -1;

        public int Hash() => Data != 0 ? Data : Data = 31;

        public void Double()
        {
            for (var seen = Count; Interlocked.CompareExchange(ref Count, (2 * seen) + 1, seen) != seen; seen = Count) { }
        }

        public void WriteVersioned()
        {
            Interlocked.Increment(ref Count);
            Slots[0].Item = 1;
            Slots[1].Item = 1;
            Interlocked.Increment(ref Count);
        }

        public void ReadVersioned(Action barrier)
        {
            var version = Volatile.Read(ref Count);
            var difference = Slots[0].Item - Slots[1].Item;
            barrier();
            Assert.True(difference == 0 || version == 1 || version != Volatile.Read(ref Count));
        }

        public async Task AwaitAsync()
        {
            var other = Task.Run(() => Count = 1);
            Data = 1;
            await other;
            Use(Count == 1);
        }
    }
}
