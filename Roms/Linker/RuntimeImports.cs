using Wetware.Rom.Host;
using Wetware.Wasm;
using Wetware.Wasm.Binary;

namespace Wetware.Rom.Linker;

/// <summary>Supplies the functions that the runtime imports from JavaScript. Each of the others traps with its name.</summary>
internal static class RuntimeImports
{
    /// <summary>Like <c>malloc</c>, but traps instead of returning null.</summary>
    public const string Allocate = "rom_allocate";

    /// <summary>Writes a C string and a line break to standard error.</summary>
    public const string PrintLine = "rom_print_line";

    /// <summary>The function that replaces the runtime's import of <c>fd_close</c>, whose name the real one keeps.</summary>
    public const string Close = "rom_close";

    private const string Now = "rom_now";
    private const int RealtimeClock = 0;
    private const int MonotonicClock = 1;
    private const int NanosecondsPerMillisecond = 1_000_000;
    private const int PageShift = 16;
    private const int StandardError = 2;
    private const int NoEntry = 44;

    public static void Supply(LinkedModule module)
    {
        SupplyProcess(module);
        SupplyMemory(module);
        SupplyClocks(module);
        SupplyScheduling(module);
        foreach (var call in Enum.GetValues<Syscall>())
        {
            SupplySyscall(module, call);
        }

        // Tells the compiler of hot traces to forget a method. That compiler is switched off, so it has nothing to forget.
        module.Supply("mono_wasm_free_method_data", "iii:");
        foreach (var import in module.Runtime.Module.Imports)
        {
            if (import.Module != Signatures.WasiModule && !module.Functions.ContainsKey(import.Name))
            {
                module
                    .Add(import.Name, module.TypeOfImport(import.Name))
                    .Fail($"a ROM cannot call {import.Name}: {WhyAbsent(import.Name)}");
            }
        }
    }

    private static string WhyAbsent(string import) =>
        import switch
        {
            "__syscall_recvfrom" or "__syscall_setsockopt" or "__syscall_shutdown" => "it has no sockets",
            "SystemInteropJS_BindJSImportST" =>
                "it has no JavaScript, which HttpClient, ClientWebSocket and [JSImport] need in this runtime",
            _ => "the .NET runtime expects this function from a browser",
        };

    private static void SupplyProcess(LinkedModule module)
    {
        module.Supply("exit", "i:").Get(0).Call("proc_exit");
        module.Supply("emscripten_force_exit", "i:").Get(0).Call("proc_exit");
        module.Supply("_abort_js", ":").Fail("the .NET runtime has aborted");
        module.Supply("SystemJS_RandomBytes", "ii:i").Get(0).Get(1).Call("random_get");

        // The parameters are a domain, a level, a message, whether it is fatal, and a context. The runtime exits after a fatal one.
        var log = module.Supply("mono_wasm_trace_logger", "iiiii:").Get(2).Call(PrintLine);

        // If the runtime's own allocation fails, its message has only a source line.
        log.Get(3).Begin(Op.If).Emit(Op.GlobalGet, module.SharedGlobal).Access(Op.I32Load, SharedBlock.IsMemoryFullOffset).Begin(Op.If);
        log.Print("the program has reached its memory limit").End().End();

        var print = module.Add(PrintLine, "i:");
        var end = print.NewLocal();
        print.Get(0).Set(end).Begin(Op.Loop).Get(end).Access(Code.I32Load8U).Begin(Op.If);
        print.Get(end).Int(1).Emit(Op.I32Add).Set(end).Emit(Op.Br, 1).End().End();

        // Two vectors of an address and a length, then the line break, and the count of written bytes.
        print.WithScratch(24, vectors =>
        {
            print.Get(vectors).Get(0).Access(Op.I32Store);
            print.Get(vectors).Get(end).Get(0).Emit(Op.I32Sub).Access(Op.I32Store, 4);
            print.Get(vectors).Get(vectors).Int(16).Emit(Op.I32Add).Access(Op.I32Store, 8);
            print.Get(vectors).Int(1).Access(Op.I32Store, 12);
            print.Get(vectors).Int('\n').Access(Op.I32Store, 16);
            print.Int(StandardError).Get(vectors).Int(2).Get(vectors).Int(20).Emit(Op.I32Add).Call("fd_write").Drop();
        });
    }

    private static void SupplyMemory(LinkedModule module)
    {
        // Grows the memory to a size in bytes, and returns whether that worked. The host's limit can be lower than the maximum.
        var resize = module.Supply("emscripten_resize_heap", "i:i");
        resize.Get(0).Int(PageShift).Emit(Op.I32ShrU).Int(1).Emit(Op.I32Add).Emit(Op.MemorySize, 0).Emit(Op.I32Sub);
        var hasGrown = resize.NewLocal();
        resize.Emit(Op.MemoryGrow, 0).Int(-1).Emit(Code.I32Ne).Emit(Op.LocalTee, hasGrown);
        resize.Emit(Op.GlobalGet, module.SharedGlobal).Get(hasGrown).Emit(Op.I32Eqz).Access(Op.I32Store, SharedBlock.IsMemoryFullOffset);
        module.Supply("emscripten_get_heap_max", ":i").Int((int)(module.Runtime.Module.Memories[0].Maximum!.Value << PageShift));

        var allocate = module.Add(Allocate, "i:i");
        allocate.Get(0).Call("malloc").Emit(Op.LocalTee, 0).Emit(Op.I32Eqz).Begin(Op.If);
        allocate.Fail("the program's assemblies do not fit in its memory limit").End().Get(0);
    }

    private static void SupplyClocks(LinkedModule module)
    {
        // Returns the time of a clock in nanoseconds.
        var now = module.Add(Now, "i:l");
        now.WithScratch(sizeof(long), time => Checked(now.Get(0).Long(1).Get(time).Call("clock_time_get")).Get(time).Access(Code.I64Load));

        InMilliseconds(module.Supply("emscripten_date_now", ":d").Int(RealtimeClock).Call(Now));
        InMilliseconds(module.Supply("emscripten_get_now", ":d").Int(MonotonicClock).Call(Now));

        static Code Checked(Code code) => code.Begin(Op.If).Fail("the host has no clock").End();

        static void InMilliseconds(Code code) => code.Emit(Code.F64ConvertI64U).Double(NanosecondsPerMillisecond).Emit(Code.F64Div);
    }

    /// <summary>
    /// Records the runtime's requests for the event loop. They can come from the garbage collector, where no C# code can run.
    /// </summary>
    private static void SupplyScheduling(LinkedModule module)
    {
        var jobs = module.Supply("SystemJS_ScheduleBackgroundJobImpl", ":");
        jobs.Emit(Op.GlobalGet, module.SharedGlobal).Int(1).Access(Op.I32Store, SharedBlock.HasJobsOffset);

        // The runtime has one timer, so a request replaces the previous one. The lowest bit keeps the time from being zero.
        var timer = module.Supply("SystemJS_ScheduleTimerImpl", "i:");
        timer.Emit(Op.GlobalGet, module.SharedGlobal).Get(0).Emit(Code.I64ExtendI32S).Long(NanosecondsPerMillisecond).Emit(Op.I64Mul);
        timer.Int(MonotonicClock).Call(Now).Emit(Op.I64Add).Long(1).Emit(Code.I64Or).Access(Code.I64Store, SharedBlock.TimerDueOffset);
    }

    /// <summary>Passes a system call to C#, as an array of 64-bit words.</summary>
    private static void SupplySyscall(LinkedModule module, Syscall call)
    {
        var import = $"__syscall_{call.ToString().ToLowerInvariant()}";
        var code = call == Syscall.Close ? module.Add(Close, "i:i") : module.Add(import, module.TypeOfImport(import));
        var handler = code.NewLocal();

        // While the runtime starts, it has no files yet, and its working directory is "/".
        code.Emit(Op.GlobalGet, module.SharedGlobal).Access(Op.I32Load, SharedBlock.SyscallsOffset).Emit(Op.LocalTee, handler);
        code.Emit(Op.I32Eqz).Begin(Op.If);
        if (call == Syscall.Getcwd)
        {
            code.Get(0).Int('/').Access(Code.I32Store16).Int(2).Emit(Op.Return).End();
        }
        else
        {
            code.Int(-NoEntry).Emit(Op.Return).End();
        }

        var parameters = code.Type.Parameters.ToArray();
        code.WithScratch((1 + parameters.Length) * sizeof(long), words =>
        {
            code.Get(words).Long((long)call).Access(Code.I64Store);
            for (var i = 0; i < parameters.Length; i++)
            {
                code.Get(words).Get(i);
                if (parameters[i] == ValType.I32)
                {
                    code.Emit(Code.I64ExtendI32S);
                }

                code.Access(Code.I64Store, (1 + i) * sizeof(long));
            }

            code.Get(handler).Get(words).Call("mono_wasm_invoke_jsexport").Get(words).Access(Op.I32Load);
        });
    }
}
