using System.Diagnostics;
using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasmtime;

/// <summary>
/// Runs a component in a child process, because only ending a process can interrupt a wait in Wasmtime's WASI, or bound the handles that it
/// opens.
/// </summary>
internal sealed class ComponentInstance(Store store, ComponentJob job) : IInstance
{
    private Task<int>? _reading;

    public Store Store => store;

    public long MemoryBytes => 0;

    public bool TrySpan(uint address, uint count, out Span<byte> span)
    {
        span = default;
        return false;
    }

    public Value[] Call(string name, params Value[] arguments)
    {
        if (name != ComponentModule.Entry || arguments.Length > 0)
        {
            throw new ArgumentException($"a component has only {ComponentModule.Entry}, without arguments", nameof(name));
        }

        Invariant.Check(store.ChildProcessId == 0);
        using var over = new CancellationTokenSource();
        var child = ChildProgram.Start($"{Environment.ProcessId}");
        try
        {
            store.ChildProcessId = child.Id;
            using var stop = Guard.Unowned.Register(child.Kill, store.Stopping);
            var input = ChildProgram.InputOf(child);
            job.Write(new BinaryWriter(input));
            _ = FeedAsync(input, over.Token);
            var code = Follow(child);
            return _reading?.Exception?.InnerException is { } broken ? throw Trap($"broken input ({broken.Message})")
                : code != 0 ? throw new WasiExitException(code)
                : [];
        }
        catch (IOException)
        {
            throw store.StopReason is null ? Trap($"the process {ChildProgram.Crash(child)}") : store.StoppedTrap();
        }
        finally
        {
            store.ChildProcessId = 0;
            over.Cancel();
            ChildProgram.End(child);
        }
    }

    private static TrapException Trap(string reason) => new(TrapKind.Other, -1, "the component", 0, what: reason);

    /// <summary>
    /// Copies standard input to the child. A pipe cannot carry an error, so the child sees a failed input as a normal end, and its exit is
    /// then reported as a trap.
    /// </summary>
    private async Task FeedAsync(Stream pipe, CancellationToken over)
    {
        await Task.Run(CopyAsync, over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await pipe.DisposeAsync().ConfigureAwait(false);

        async Task CopyAsync()
        {
            var buffer = new byte[ushort.MaxValue];
            while (await (_reading = job.Wasi.Input.ReadAsync(buffer, over).AsTask()).ConfigureAwait(false) is > 0 and var count)
            {
                await pipe.WriteAsync(buffer.AsMemory(0, count), over).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Copies the component's output and errors from the child process to their streams until it ends, and returns its exit code.
    /// </summary>
    private uint Follow(Process child)
    {
        var (frames, buffer) = (new BinaryReader(child.StandardOutput.BaseStream), new byte[ushort.MaxValue]);
        while (true)
        {
            var kind = (ComponentEvent)frames.ReadByte();
            var bytes = buffer.AsMemory(0, frames.ReadUInt16());
            frames.ReadExactly(bytes.Span);
            if (kind is not (ComponentEvent.Output or ComponentEvent.Error))
            {
                return kind == ComponentEvent.Exited ? BitConverter.ToUInt32(bytes.Span) : throw Trap(Encoding.UTF8.GetString(bytes.Span));
            }

            try
            {
                var stream = kind == ComponentEvent.Output ? job.Wasi.Output : job.Wasi.Error;
                _ = new OutputDescriptor(stream, job.Wasi.BlocksInStreams).Write(bytes.Span, store.Stopping, out var written);
                Invariant.Check(written == bytes.Length);
            }
            catch (IOException lost)
            {
                throw Trap($"broken output ({lost.Message})");
            }
        }
    }
}
