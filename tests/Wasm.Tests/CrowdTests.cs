namespace Wetware.Wasm.Tests;

/// <summary>Runs alone, because it uses up the process-wide resources for guests.</summary>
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
    [Long]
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
    public void When_managed_guests_have_too_much_stack_the_deepest_ends_and_modest_ones_go_on()
    {
        const int Count = 16;
        var module = CompiledModule.Compile(Wat.Bytes(Guests.Descent("(call $host)")));
        var ends = new TrapKind[Count];
        var (stacks, other) = (new GuestStacks(), new Runtime.StackShare(new(), 0, static () => Assert.Fail("evicted by strangers")));
        other.Fit(4 << 20);
        var stores = Array.ConvertAll(ends, _ => new Store(StoreOptions.Default with { Stacks = stacks }));

        // Each guest alone must fit its stack, also on Windows x64, where a frame has 32 more bytes of shadow space.
        var threads = Enumerable.Range(0, Count).Select(i => Descend(i, i is 0 or Count - 1 ? 1_000 : 10_000)).ToList();
        Array.ForEach(stores, static store => store.Interrupt());
        threads.ForEach(static thread => thread.Join());
        Assert.Equal((TrapKind.Interrupted, TrapKind.Interrupted), (ends[0], ends[^1]));
        Assert.InRange(ends.Count(static end => end == TrapKind.CallStackExhausted), 1, Count - 5);

        // The guests have released all their stack memory, so a new share can take all of it.
        var all = new Runtime.StackShare(stacks, 0, static () => Assert.Fail("evicted"));
        all.Fit(4 << 20);
        all.Fit(0);

        Thread Descend(int i, int depth)
        {
            var arrived = new TaskCompletionSource();
            var instance = module.Instantiate(stores[i], new Imports().Function("h", "f", Wait));
            var thread = GuestThread.Create(Run, StoreOptions.Default);
            thread.Start();
            arrived.Task.Wait();
            return thread;

            void Wait()
            {
                arrived.SetResult();
                stores[i].Stopping.WaitHandle.WaitOne();
            }

            void Run()
            {
                ends[i] = Guests.TrapOf(() => instance.Call("go", Value.From(depth)));
                arrived.TrySetResult();
            }
        }
    }

    private static int Mappings() => File.ReadLines("/proc/self/maps").Count();

    /// <summary>Returns the number of memory mappings of the process while <c>count</c> guests wait.</summary>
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
