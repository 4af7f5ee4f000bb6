using System.Text;

namespace Wetware.Wasm.Wasi;

/// <summary>Arguments, environment, clocks, randomness, exit.</summary>
internal sealed class EnvironmentFunctions(WasiOptions options, Clocks clocks)
{
    // The maximum number of random bytes that are generated at a time. A larger request is filled in parts.
    private const int RandomBytesMax = 64 << 10;

    private readonly byte[][] _arguments = [.. options.Arguments.Select(Terminated)];
    private readonly byte[][] _environment = [.. options.Environment.Select(static pair => Terminated($"{pair.Key}={pair.Value}"))];

    public void Define(Imports imports) =>
        imports
            .Function(WasiProcess.ModuleName, "args_sizes_get", (IInstance guest, int count, int size) =>
                (int)Sizes(guest, _arguments, count, size)
            )
            .Function(WasiProcess.ModuleName, "args_get", (IInstance guest, int pointers, int text) =>
                (int)Strings(guest, _arguments, pointers, text)
            )
            .Function(WasiProcess.ModuleName, "environ_sizes_get", (IInstance guest, int count, int size) =>
                (int)Sizes(guest, _environment, count, size)
            )
            .Function(WasiProcess.ModuleName, "environ_get", (IInstance guest, int pointers, int text) =>
                (int)Strings(guest, _environment, pointers, text)
            )
            .Function(WasiProcess.ModuleName, "clock_res_get", (IInstance guest, int clock, int result) =>
                (int)Resolution(guest, clock, result)
            )
            .Function(WasiProcess.ModuleName, "clock_time_get", (IInstance guest, int clock, long precision, int result) =>
                (int)Time(guest, clock, result)
            )
            .Function(WasiProcess.ModuleName, "random_get", (IInstance guest, int address, int count) => (int)Random(guest, address, count))
            .Function(WasiProcess.ModuleName, "sched_yield", () => Yield())
            .Function(WasiProcess.ModuleName, "proc_exit", (Action<int>)(code => throw new WasiExitException((uint)code)))
            .Function(WasiProcess.ModuleName, "proc_raise", (int signal) => (int)Errno.NoSys);

    private static byte[] Terminated(string text) => Encoding.UTF8.GetBytes(text + "\0");

    private static int Yield()
    {
        Thread.Yield();
        return (int)Errno.Success;
    }

    private static Errno Sizes(IInstance guest, byte[][] strings, int count, int size)
    {
        var memory = new GuestMemory(guest);
        return memory.Write32(count, strings.Length) && memory.Write32(size, strings.Sum(static text => text.Length))
            ? Errno.Success
            : Errno.Fault;
    }

    private static Errno Strings(IInstance guest, byte[][] strings, int pointers, int text)
    {
        var memory = new GuestMemory(guest);
        foreach (var bytes in strings)
        {
            if (!memory.Write32(pointers, text) || !memory.Span(text, bytes.Length, out var target))
            {
                return Errno.Fault;
            }

            bytes.CopyTo(target);
            pointers += sizeof(int);
            text += bytes.Length;
        }

        return Errno.Success;
    }

    private Errno Resolution(IInstance guest, int clock, int result) =>
        clocks.Now(clock) is null ? Errno.Inval
        : new GuestMemory(guest).Write64(result, TimeSpan.NanosecondsPerTick) ? Errno.Success
        : Errno.Fault;

    private Errno Time(IInstance guest, int clock, int result) =>
        clocks.Now(clock) is not { } now ? Errno.Inval
        : new GuestMemory(guest).Write64(result, now) ? Errno.Success
        : Errno.Fault;

    private Errno Random(IInstance guest, int address, int count)
    {
        if (!new GuestMemory(guest).Span(address, count, out var target))
        {
            return Errno.Fault;
        }

        guest.Store.Burn(target.Length);
        var buffer = new byte[Math.Min(target.Length, RandomBytesMax)];
        while (target.Length > 0)
        {
            guest.Store.Stopping.ThrowIfCancellationRequested();
            options.Random(buffer);
            var piece = Math.Min(buffer.Length, target.Length);
            buffer.AsSpan(0, piece).CopyTo(target);
            target = target[piece..];
        }

        return Errno.Success;
    }
}
