using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Services.Processes;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Cli.Programs;

/// <summary>
/// Runs a WebAssembly program that does not import Wetware's RPC socket, directly on the streams of this process. Such a program can have
/// no children and no capabilities, so it needs no table of processes, no RPC and no .NET tasks. Those would double its start time.
/// </summary>
internal static class StandaloneProgram
{
    /// <summary>
    /// How long to wait for a stopped program to end. A program that is blocked on a stream is abandoned, and ends with this process.
    /// </summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(5);

    /// <summary>Returns the exit code; null if the program imports the socket, and was not run.</summary>
    public static int? Run(
        byte[] bytecode,
        ProcessRequest request,
        ProgramRun run,
        ProcessOptions options,
        CancellationToken cancellationToken
    )
    {
        using var warnings = new WarningLogger();
        var module = new ProgramCompiler(options.Within(MemoryBudget.Process), warnings).CompileAlone(bytecode, cancellationToken);
        if (ProcessSpec.ImportsSocket(module))
        {
            return null;
        }

        request = run.WithStreams(request);
        var entry = EntryPoint.Of(module, request.Function, [.. request.Arguments]);
        var wasi = new WasiOptions
        {
            Arguments = [Cid.Of(bytecode).ToString(), .. request.Arguments],
            Environment = request.Environment,
            Preopens = options.Folders,
            Input = request.Input!,
            Output = request.Output!,
            Error = request.Error!,
            BlocksInStreams = true,
        };
        var store = new Store(options.StoreLimits(options.MemoryBytesMax, options.WallTimeMax));
        var end = default(ProcessEnd);
        var hasEnded = false;
        var guest = GuestThread.Create(Execute, store.Options);
        using var interruption = cancellationToken.Register(store.Interrupt);
        guest.Start();
        store.Stopping.WaitHandle.WaitOne();
        var last = Volatile.Read(ref hasEnded) || guest.Join(s_grace) ? end : ProcessEnd.Trapped("time exhausted");
        cancellationToken.ThrowIfCancellationRequested();
        return run.Report(new(last.ExitCode, (ProcessEnding)last.Ending, last.Reason) { Results = last.Results }, "the program");

        void Execute()
        {
            try
            {
                using var process = new WasiProcess(wasi);
                end = entry.Run(module.Instantiate(store, process.Define(new Imports())));
            }
            catch (Exception failure)
            {
                end = ProcessEnd.Of(failure);
            }

            Volatile.Write(ref hasEnded, true);
            store.Interrupt();
        }
    }
}
