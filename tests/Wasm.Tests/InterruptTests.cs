using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

public class InterruptTests
{
    [Fact]
    public void A_loop_stops_soon_after_the_kill()
    {
        var instance = Guests.Instantiate(Guests.Misbehaving());
        using var running = new ManualResetEventSlim();
        var kind = TrapKind.Unreachable;
        var guest = new Thread(() =>
        {
            // This call makes sure that the code is compiled before the interrupt.
            instance.Call("div", Value.From(4), Value.From(2));
            running.Set();
            kind = Guests.TrapOf(() => instance.Call("spin"));
        });
        guest.Start();
        running.Wait();
        Thread.Yield();
        instance.Store.Interrupt();
        guest.Join();
        Assert.Equal(TrapKind.Interrupted, kind);
        Assert.Equal(TrapKind.Interrupted, Guests.TrapOf(() => instance.Call("recurse", Value.From(1))));
    }

    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void A_guest_that_waits_in_the_host_stops_too(string engine)
    {
        using var socket = new MemorySocket(16);
        using var process = new WasiProcess(new WasiOptions { Socket = socket });
        var instance = Guests.Start(engine, "echo", process.Define(new Imports()));
        var kind = TrapKind.Unreachable;
        var guest = new Thread(() => kind = Guests.TrapOf(() => WasiProcess.Run(instance)));
        guest.Start();
        socket.AwaitReader();
        instance.Store.Interrupt();
        guest.Join();
        Assert.Equal(TrapKind.Interrupted, kind);
    }

    [Theory]
    [InlineData("(call $host)", false)]
    [InlineData("(call $host)", true)]
    [InlineData("(return_call $host)", true)]
    [InlineData("(call_indirect (i32.const 0))", false)]
    [InlineData("(block (try_table (catch_all 0) (call $host)))", true)]
    public void A_stopped_guest_leaves_its_frames_without_an_effect_and_without_unwinding(string bottom, bool hostThrows)
    {
        var instance = Guests.Instantiate(Wat.Bytes(Guests.Descent(bottom)), imports: new Imports().Function("h", "f", Stop));
        var end = Assert.ThrowsAny<Exception>(() => instance.Function<Action<int>>("go")!(1_000));
        Assert.True(hostThrows ? end is OperationCanceledException : end is TrapException { Kind: TrapKind.Interrupted });
        Assert.InRange(new StackTrace(end).FrameCount, 1, 50);
        Assert.True(instance.TrySpan(0, 1, out var first) && first[0] == 0);

        void Stop(IInstance guest)
        {
            guest.Store.Interrupt();
            (hostThrows ? guest.Store.Stopping : default).ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public void Code_is_unloaded_with_its_last_instance()
    {
        var modules = Enumerable.Range(0, 20).Select(static _ => RunOne()).ToArray();
        for (var i = 0; i < 20 && modules.Any(static module => module.IsAlive); i++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        Assert.DoesNotContain(modules, static module => module.IsAlive);
    }

    [Fact]
    public void A_cache_compiles_once_and_drops_the_least_recently_used()
    {
        var bytes = Guests.Misbehaving();
        var one = CompiledModule.Compile(bytes).SizeBytes;
        var cache = new ModuleCache((one * 2) + (one / 2));
        var found = new IModule[8];
        Parallel.For(0, found.Length, i => found[i] = cache.Get(new ManagedEngine(), "a", bytes));
        Assert.Equal(1, cache.Compilations);
        Assert.All(found, module => Assert.Same(found[0], module));

        cache.Get(new ManagedEngine(), "b", bytes);
        cache.Get(new ManagedEngine(), "a", bytes);
        cache.Get(new ManagedEngine(), "c", bytes);
        Assert.Equal(3, cache.Compilations);
        Assert.Same(found[0], cache.Get(new ManagedEngine(), "a", bytes));
        Assert.Equal(one * 2, cache.Bytes);
        cache.Get(new ManagedEngine(), "b", bytes);
        Assert.Equal(4, cache.Compilations);
    }

    [Fact]
    public void A_cache_does_not_keep_refused_modules()
    {
        var cache = new ModuleCache(1 << 20);
        Assert.Throws<ModuleException>(() => cache.Get(new ManagedEngine(), new byte[] { 1, 2, 3 }));
        Assert.Throws<ModuleException>(() => cache.Get(new ManagedEngine(), new byte[] { 1, 2, 3 }));
        Assert.Equal(0, cache.Bytes);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference RunOne()
    {
        var instance = Guests.Instantiate(Guests.Misbehaving());
        Assert.Equal(5, instance.Function<Func<int, int>>("recurse")!(5));
        instance.Store.Dispose();
        return new WeakReference(instance.Module.Code.Type.Assembly);
    }
}
