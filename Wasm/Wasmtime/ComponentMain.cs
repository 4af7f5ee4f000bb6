using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// The child process of a <see cref="ComponentInstance"/>, with Wasmtime's WASI preview 2 and no network. When the process exits, all of
/// the component's resources are released.
/// </summary>
internal static unsafe class ComponentMain
{
    private const byte ResultKind = 19;

    // The interval at which the memory use is checked. In this time, one processor can fill about 200 MB.
    private const int CheckMilliseconds = 100;

    // The memory allowed on top of the guest's own: for the native library, the WASI threads, and their buffers and handles.
    private const long OverheadBytes = 48 << 20;

    private static readonly BinaryWriter s_frames = new(new BufferedStream(Console.OpenStandardOutput(), 2 * ushort.MaxValue));

    /// <summary>Returns when the component or the parent has ended.</summary>
    public static void Run(int parentId)
    {
        // Ctrl+C in a terminal signals the whole process group. Ignore it here; the parent decides when this process ends.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, static signal => signal.Cancel = true);
        using var parent = Process.GetProcessById(parentId);
        using var input = new BinaryReader(Console.OpenStandardInput());
        var job = ComponentJob.Read(input);
        Invariant.Check(job.Limits.StackBytes == job.Settings.StackBytes);

        // Wasmtime limits each memory separately, and a component can have many. So the total is checked on the process's working set.
        var allowed = (long)job.Limits.MemoryPagesMax * Memory.PageBytes;
        var bytesMax = Environment.WorkingSet + OverheadBytes + job.Code.Length + job.Limits.StackBytes + allowed;
        var guest = GuestThread.Create(() => Report(job), job.Limits);
        guest.Start();
        while (!guest.Join(CheckMilliseconds) && !parent.HasExited)
        {
            if (Environment.WorkingSet > bytesMax)
            {
                // The guest is still running and may allocate more. So wait only briefly for the report to be sent, because the pipe to the
                // parent may be full, and then exit.
                var reason = Encoding.UTF8.GetBytes($"more than {allowed >> 20} MiB of memory");
                _ = Task.Run(() => Send(ComponentEvent.Trapped, reason)).Wait(CheckMilliseconds);
                Console.Error.WriteLine("out of memory");
                return;
            }
        }
    }

    private static void Report(ComponentJob job)
    {
        try
        {
            Send(ComponentEvent.Exited, BitConverter.GetBytes(Execute(job)));
        }
        catch (LinkException failure)
        {
            Send(ComponentEvent.Trapped, Encoding.UTF8.GetBytes(failure.Message));
        }
    }

    private static uint Execute(ComponentJob job)
    {
        var (engine, limits) = (job.Settings.Engine, job.Limits);
        Faults.ThrowIfUnlinked(ComponentApi.Deserialize(engine, job.Code, job.Code.Length, out var component));
        using var export = ComponentModule.FindRun(component);
        var (linker, store) = (ComponentApi.NewLinker(engine), StoreApi.New(engine, 0, 0));
        var context = StoreApi.Context(store);
        StoreApi.Limit(store, (long)limits.MemoryPagesMax * Memory.PageBytes, limits.TableElementsMax, limits.InstancesMax, -1, -1);
        StoreApi.SetDeadline(context, long.MaxValue);
        Faults.ThrowIfUnlinked(job.Settings.Fuel ? StoreApi.SetFuel(context, limits.Fuel!.Value) : 0);
        Grant(context, job.Wasi);
        Faults.ThrowIfUnlinked(ComponentApi.AddWasi(linker));
        Faults.ThrowIfUnlinked(ComponentApi.Instantiate(linker, context, component, out var instance));
        if (!ComponentApi.Function(instance, context, export.Pointer, out var function))
        {
            throw new LinkException("run is not a function");
        }

        var result = default(Tagged);
        var error = ComponentApi.Call(function, context, 0, 0, ref result, 1);
        if (error != 0 && FaultApi.ExitStatus(error, out var code))
        {
            return code;
        }

        Faults.ThrowIfUnlinked(error);
        return result.Kind != ResultKind ? throw new LinkException("run does not return a result")
            : (byte)result.Item.Head != 0 ? 0u
            : 1u;
    }

    private static void Grant(nint context, WasiOptions options)
    {
        var wasi = ComponentApi.NewWasi();
        ComponentApi.SetArguments(wasi, options.Arguments.Count, [.. options.Arguments]);
        ComponentApi.SetEnvironment(wasi, options.Environment.Count, [.. options.Environment.Keys], [.. options.Environment.Values]);
        ComponentApi.InheritInput(wasi);
        ComponentApi.SetOutput(wasi, &OnWrite, (nint)ComponentEvent.Output, 0);
        ComponentApi.SetError(wasi, &OnWrite, (nint)ComponentEvent.Error, 0);
        var closed = options.Preopens.FirstOrDefault(folder =>
            !ComponentApi.Preopen(wasi, folder.HostPath, folder.GuestPath, folder.Writable)
        );
        Faults.ThrowIfUnlinked(ComponentApi.SetWasi(context, wasi));
        if (closed is not null)
        {
            throw new LinkException($"the folder {closed.HostPath} cannot be opened");
        }
    }

    [UnmanagedCallersOnly]
    private static nint OnWrite(nint kind, byte* bytes, nint count)
    {
        for (nint at = 0; at < count; at += ushort.MaxValue)
        {
            Send((ComponentEvent)kind, new ReadOnlySpan<byte>(bytes + at, (int)Math.Min(count - at, ushort.MaxValue)));
        }

        return count;
    }

    private static void Send(ComponentEvent kind, ReadOnlySpan<byte> bytes)
    {
        Invariant.Check(bytes.Length <= ushort.MaxValue);
        lock (s_frames)
        {
            s_frames.Write((byte)kind);
            s_frames.Write((ushort)bytes.Length);
            s_frames.Write(bytes);
            s_frames.Flush();
        }
    }
}
