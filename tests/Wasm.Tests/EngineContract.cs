using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

/// <summary>What every engine does.</summary>
public abstract class EngineContract(IEngine engine)
{
    [Fact]
    public void Numbers_and_memory_cross_the_border_both_ways_also_after_growth()
    {
        var imports = new Imports().Function("h", "f", (IInstance guest, int at, double real) =>
            (real * 2, guest.TrySpan((uint)at, 1, out var span) ? span[0] : -1L)
        );
        var instance = Start(
            """
            (import "h" "f" (func $f (param i32 f64) (result f64 i64))) (memory (export "memory") 1)
            (func (export "go") (param f64) (result f64 i64 f64 i64)
              (call $f (i32.const 70000) (local.get 0))
              (drop (memory.grow (i32.const 1))) (i32.store8 (i32.const 70000) (i32.const 7))
              (call $f (i32.const 70000) (local.get 0)))
            """,
            imports
        );
        var results = instance.Call("go", Value.From(1.5));
        Assert.Equal((3.0, -1L, 7L), (results[0].AsF64(), results[1].AsI64(), results[3].AsI64()));
        Assert.Throws<ArgumentException>(() => instance.Call("go", Value.From(1)));
        Assert.Throws<ArgumentException>(() => instance.Call("missing"));
        instance.Store.Dispose();
        Assert.False(instance.TrySpan(0, 1, out _));
    }

    [Fact]
    public void A_host_function_can_be_the_start_or_an_export_and_its_exception_reaches_the_caller()
    {
        const string Text = """(import "h" "f" (func $f)) (start $f) (export "f" (func $f))""";
        var calls = 0;
        var instance = Start(Text, new Imports().Function("h", "f", void () => _ = ++calls == 2 ? throw new TimeoutException() : 0));
        Assert.Throws<TimeoutException>(() => instance.Call("f"));
        Assert.Empty(instance.Call("f"));
        Assert.Throws<LinkException>(() => Start(Text));
        Assert.Throws<LinkException>(() => Start(Text, new Imports().Function("h", "f", () => 1)));
    }

    [Theory]
    [InlineData("unreachable", TrapKind.Unreachable)]
    [InlineData("(drop (i32.load (i32.const -4)))", TrapKind.MemoryOutOfBounds)]
    [InlineData("(drop (i32.div_s (i32.const 1) (i32.const 0)))", TrapKind.IntegerDivideByZero)]
    [InlineData("(call $go) (call $go)", TrapKind.CallStackExhausted)]
    [InlineData("(loop (br 0))", TrapKind.FuelExhausted)]
    [InlineData("(memory.fill (i32.const 0) (i32.const 1) (i32.const 2000000)) (loop)", TrapKind.FuelExhausted)]
    [InlineData("(memory.copy (i32.const 0) (i32.const 1) (i32.const 2000000)) (loop)", TrapKind.FuelExhausted)]
    internal void A_trap_has_its_kind_and_names_its_function(string code, TrapKind kind)
    {
        var instance = Start($"""(memory 40) (func $go (export "go") {code})""", limits: new StoreOptions { Fuel = 1_000_000 });
        var trap = Assert.Throws<TrapException>(() => instance.Call("go"));
        Assert.Equal((kind, "go"), (trap.Kind, trap.FunctionName));
    }

    [Fact]
    public async Task A_stop_ends_its_own_guest_and_no_other()
    {
        const string Text = """(import "h" "f" (func $f)) (func (export "spin") (call $f) (loop (br 0)))""";
        using var running = new SemaphoreSlim(0);
        var imports = new Imports().Function("h", "f", void () => running.Release());
        var other = Start(Text, imports);
        var spinning = Task.Run(() => Guests.TrapOf(() => other.Call("spin")));
        await await Task.WhenAny(running.WaitAsync(), spinning);
        Assert.Equal(
            TrapKind.TimeExhausted,
            Guests.TrapOf(() => Start(Text, imports, new StoreOptions { WallTimeMax = TimeSpan.FromMilliseconds(20) }).Call("spin"))
        );
        Assert.False(spinning.IsCompleted);
        other.Store.Interrupt();
        Assert.Equal(TrapKind.Interrupted, await spinning);
        Assert.Equal(TrapKind.Interrupted, Guests.TrapOf(() => other.Call("spin")));
    }

    [Fact]
    public void Memory_and_the_sum_of_tables_are_limited()
    {
        var limits = new StoreOptions { MemoryPagesMax = 3, TableElementsMax = 100 };
        var instance = Start("""(memory 1) (func (export "grow") (result i32) (memory.grow (i32.const 2)))""", limits: limits);
        Assert.Equal((1, -1), (instance.Call("grow")[0].AsI32(), instance.Call("grow")[0].AsI32()));
        Assert.Throws<LinkException>(() => Start("(memory 2) (memory 2)", limits: limits));
        Assert.Throws<LinkException>(() => Start("(memory 4)", limits: limits));
        Assert.Throws<LinkException>(() => Start("(table 60 funcref) (table 60 funcref)", limits: limits));
    }

    [Fact]
    public async Task A_guest_thread_gives_the_whole_stack()
    {
        var limits = new StoreOptions { StackBytes = 32 << 20 };
        using var store = new Store(limits);
        var module = engine.Compile(Guests.Misbehaving());
        var deep = new Task<int>(
            () => module.Instantiate(store, new Imports()).Call("recurse", Value.From(200_000))[0].AsI32(),
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        GuestThread.Create(deep.RunSynchronously, limits).Start();
        Assert.Equal(200_000, await deep);
    }

    [Fact]
    public void A_long_function_with_a_small_frame_runs_on_a_small_stack()
    {
        var steps = string.Concat(Enumerable.Repeat("local.get 0 f64.const 2 f64.add local.set 0 ", 20_000));
        var instance = Start($"""(func (export "go") (param f64) (result f64) {steps} local.get 0)""");
        Assert.Equal(40_001.0, instance.Call("go", Value.From(1.0))[0].AsF64());
    }

    [Theory]
    [InlineData("(global.get $g)")]
    [InlineData("(memory.copy $a $b (i32.const 0) (i32.const 7) (i32.const 1)) (i32.load $a (i32.const 0))")]
    [InlineData("(drop (memory.grow $b (i32.const 1))) (i32.store $b (i32.const 70000) (i32.const 7)) (i32.load $b (i32.const 70000))")]
    [InlineData("(try_table (catch $t 0) (i32.eqz (global.get $g)) (call $throw) drop) unreachable")]
    [InlineData("(block (try_table (catch $t 1) (try_table (catch $other 1) (call $throw)))) unreachable")]
    [InlineData(
        "(try_table (catch $t 0) (block (result exnref) (try_table (catch_all_ref 0) call $throw) unreachable) throw_ref) unreachable"
    )]
    [InlineData("(block (try_table (catch_all 0) (call $throw))) (i32.add (i32.load (i32.const 70000)) (i32.const 7))")]
    [InlineData("(loop (try_table (catch_all 0) (throw $other))) unreachable", TrapKind.FuelExhausted)]
    [InlineData("(block (try_table (catch_all 0) (call $trap))) (i32.const 7)", TrapKind.Unreachable)]
    [InlineData("(try_table (catch $t 0) (drop (call $go))) (i32.const 7)", TrapKind.CallStackExhausted)]
    [InlineData("(i32.load $b offset=4294967295 (i32.const 1))", TrapKind.MemoryOutOfBounds)]
    [InlineData("(call $throw) (i32.const 7)", TrapKind.Other)]
    [InlineData("(throw_ref (ref.null exn))", TrapKind.Other)]
    internal void Exceptions_memories_and_constants_of_version_3_work(string code, TrapKind? trap = null)
    {
        var instance = Start(
            $"""
            (memory $a 1) (memory $b (export "memory") 1) (tag $t (param i32)) (tag $other)
            (global $g i32 (i32.sub (i32.mul (i32.const 3) (i32.const 4)) (i32.const 5)))
            (data (memory $b) (global.get $g) "\07")
            (func $throw (drop (memory.grow (i32.const 1))) (throw $t (i32.const 7)))
            (func $trap unreachable)
            (func $go (export "go") (result i32) {code})
            """,
            limits: new StoreOptions { Fuel = trap == TrapKind.FuelExhausted ? 1_000 : null }
        );
        Assert.True(instance.TrySpan(7, 1, out var seen) && seen[0] == 7);
        Assert.True(trap is null ? instance.Call("go")[0].AsI32() == 7 : Guests.TrapOf(() => instance.Call("go")) == trap);
    }

    [Fact]
    public void A_select_agrees_with_the_comparison_before_it()
    {
        int[] edges = [int.MinValue, -1, 0, 1, int.MaxValue];
        var pairs = "lt_s lt_u gt_s gt_u le_s le_u ge_s ge_u"
            .Split(' ')
            .Select(static name =>
                $"(select (i32.const 1) (i32.const 0) (i32.{name} (local.get 0) (local.get 1))) (i32.{name} (local.get 0) (local.get 1))"
            );
        var code = string.Concat(pairs.Select(static pair => $"{pair} (if (i32.ne) (then unreachable))"));
        var instance = Start($"""(func (export "go") (param i32 i32) {code})""");
        Assert.All(edges, left => Assert.All(edges, right => instance.Call("go", Value.From(left), Value.From(right))));
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("(block (br_if 0 (i32.const 1)) {0}) {0}")]
    [InlineData("(if (i32.const 0) (then {0}) (else {0}))")]
    public void A_stop_is_noticed_between_a_call_and_the_return(string shape)
    {
        var work = shape.Replace("{0}", string.Concat(Enumerable.Repeat("(drop (f64.const 1))", 150)), StringComparison.Ordinal);
        var instance = Start(
            $"""(import "h" "stop" (func)) (func (export "go") (call 0) {work} unreachable)""",
            new Imports().Function("h", "stop", (IInstance guest) => guest.Store.Interrupt())
        );
        Assert.Equal(TrapKind.Interrupted, Guests.TrapOf(() => instance.Call("go")));
    }

    [Theory]
    [InlineData("(loop (call 0) (br 0))")]
    [InlineData("(call 0) (return_call 1)")]
    public void Guests_that_spin_wait_for_their_turns_and_can_be_stopped_there(string code)
    {
        var (limits, steps, ends) = (new StoreOptions { Turns = new GuestTurns(1) }, new long[4], new TrapKind[4]);
        var guests = Enumerable.Range(0, steps.Length).Select(Spin).ToList();
        for (var i = 0; i < steps.Length; i++)
        {
            var before = Volatile.Read(ref steps[i]);
            Await(() => Volatile.Read(ref steps[i]) > before);
        }

        Await(() => guests.Count(static guest => guest.Thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin)) >= 2);
        guests.ForEach(static guest => guest.Store.Interrupt());
        guests.ForEach(static guest => guest.Thread.Join());
        Assert.All(ends, static end => Assert.Equal(TrapKind.Interrupted, end));

        static void Await(Func<bool> condition) => Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromMinutes(1)));

        (Store Store, Thread Thread) Spin(int i)
        {
            var imports = new Imports().Function("h", "step", new Action(() => Interlocked.Increment(ref steps[i])));
            var instance = Start($"""(import "h" "step" (func)) (func (export "go") {code})""", imports, limits);
            var thread = GuestThread.Create(() => ends[i] = Guests.TrapOf(() => instance.Call("go")), limits);
            thread.Start();
            return (instance.Store, thread);
        }
    }

    [Fact]
    public void Fuel_pays_for_pages_and_also_ends_straight_code()
    {
        const string Text = """(memory 1) (func (export "go") (param i32) (drop (memory.grow (local.get 0))))""";
        var instance = Start(Text, limits: new StoreOptions { Fuel = 105 });
        instance.Call("go", Value.From(100));
        Assert.Equal(2, instance.Store.FuelLeft);
        Assert.Equal(TrapKind.FuelExhausted, Guests.TrapOf(() => instance.Call("go", Value.From(0))));
    }

    [Fact]
    public void Fuel_pays_for_random_bytes()
    {
        const string Text = """
            (import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32))) (memory (export "memory") 1)
            (func (export "go") (drop (call $random (i32.const 0) (i32.const 600))))
            """;
        using var wasi = new WasiProcess(new WasiOptions());
        var instance = Start(Text, wasi.Define(new Imports()), new StoreOptions { Fuel = 1_000 });
        instance.Call("go");
        Assert.Equal(396, instance.Store.FuelLeft);
        Assert.Equal(TrapKind.FuelExhausted, Guests.TrapOf(() => instance.Call("go")));
        Assert.Equal(0, instance.Store.FuelLeft);
    }

    private protected IInstance Start(string text, Imports? imports = null, StoreOptions? limits = null) =>
        engine
            .Compile(Wat.Bytes($"(module {text})"), new CompileOptions { Fuel = limits?.Fuel is not null })
            .Instantiate(new Store(limits), imports ?? new Imports());
}
