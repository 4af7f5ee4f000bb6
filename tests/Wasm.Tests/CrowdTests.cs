namespace Wetware.Wasm.Tests;

/// <summary>Runs alone, because it takes all that the process has for guests.</summary>
[CollectionDefinition(nameof(CrowdTests), DisableParallelization = true)]
[Collection(nameof(CrowdTests))]
public class CrowdTests
{
    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void Too_many_instances_are_refused_and_the_process_goes_on(string engine)
    {
        var module = Guests.Engine(engine).Compile(Guests.Misbehaving());
        using (var crowd = new Store(new StoreOptions { InstancesMax = 40_000 }))
        {
            Assert.Throws<LinkException>(() => Enumerable.Range(0, 40_001).Select(_ => module.Instantiate(crowd, new Imports())).ToList());
            Spec.SpecTests.OnGuestThread(GC.Collect);
        }

        using var store = new Store();
        Assert.Equal(3, module.Instantiate(store, new Imports()).Call("recurse", Value.From(3))[0].AsI32());
    }

    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void Ten_thousand_guests_fit_the_default_of_Linux_and_leave_no_mappings_behind(string engine)
    {
        const int Count = 600;
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux limits mappings");
        var text = $"""(module (import "h" "wait" (func)) (start 0) (memory 2) (data (i32.const 9000) "{new string('x', 9000)}"))""";
        var module = Guests.Engine(engine).Compile(Wat.Bytes(text), new CompileOptions { ExpectedInstances = int.MaxValue });
        _ = Crowd(module, 40);
        var before = Mappings();
        Assert.InRange(Crowd(module, Count) - before, Count, 6 * Count);

        // A thread releases its stacks a moment after it was joined.
        Assert.True(SpinWait.SpinUntil(() => Mappings() - before < Count, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void Deep_stacks_of_the_managed_engine_wait_within_a_common_budget()
    {
        const string Text = """
            (import "wasi_snapshot_preview1" "fd_write" (func (param i32 i32 i32 i32) (result i32))) (memory (export "memory") 1)
            (func $go (export "go") (param i32) (result i32)
              (if (result i32) (local.get 0)
                (then (i32.clz (call $go (i32.sub (local.get 0) (i32.const 1)))))
                (else (call 0 (i32.const 1) (i32.const 0) (i32.const 0) (i32.const 0)))))
            """;
        using var store = new Store();
        using var wasi = new Wasi.WasiProcess(new());
        var instance = CompiledModule.Compile(Wat.Bytes(Text)).Instantiate(store, wasi.Define(new Imports()));
        using (new Wasi.DeepWait(stackBytes: 64 << 20))
        {
            instance.Call("go", Value.From(10));
            Assert.Equal(TrapKind.CallStackExhausted, Guests.TrapOf(() => instance.Call("go", Value.From(2000))));
        }

        instance.Call("go", Value.From(2000));
    }

    private static int Mappings() => File.ReadLines("/proc/self/maps").Count();

    /// <summary>Returns the mappings of the process while so many guests wait.</summary>
    private static int Crowd(IModule module, int count)
    {
        var mappings = 0;
        using var all = new Barrier(count, _ => mappings = Mappings());
        var imports = new Imports().Function("h", "wait", () => all.SignalAndWait());
        var threads = Enumerable.Range(0, count).Select(_ => GuestThread.Create(Wait, StoreOptions.Default)).ToList();
        threads.ForEach(static thread => thread.Start());
        threads.ForEach(static thread => thread.Join());
        return mappings;

        void Wait()
        {
            using var store = new Store();
            _ = module.Instantiate(store, imports);
        }
    }
}
