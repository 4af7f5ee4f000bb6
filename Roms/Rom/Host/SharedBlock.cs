using System.Runtime.InteropServices;

namespace Wetware.Rom.Host;

/// <summary>The memory that the linker's WebAssembly code and the C# code share. The linker compiles this file too.</summary>
[StructLayout(LayoutKind.Explicit, Size = Bytes)]
internal struct SharedBlock
{
    public const int Bytes = 32;
    public const int GateOffset = 0;
    public const int ProgramOffset = 4;
    public const int SyscallsOffset = 8;
    public const int HasJobsOffset = 12;
    public const int TimerDueOffset = 16;

    /// <summary>Where the linker's code notes whether the host has refused the latest request for more memory.</summary>
    public const int IsMemoryFullOffset = 24;

    /// <summary>The function pointer through which every <see cref="NativeFunction"/> is called.</summary>
    [FieldOffset(GateOffset)]
    public int Gate;

    /// <summary>The address of the name of the program's assembly.</summary>
    [FieldOffset(ProgramOffset)]
    public int Program;

    /// <summary>The runtime's handle of the method that answers each <see cref="Syscall"/>; zero while the runtime starts.</summary>
    [FieldOffset(SyscallsOffset)]
    public int Syscalls;

    /// <summary>Not zero if the runtime has asked for a turn to run its thread pool, finalizers or garbage collector.</summary>
    [FieldOffset(HasJobsOffset)]
    public int HasJobs;

    /// <summary>When the runtime's earliest timer is due, in nanoseconds of WASI's monotonic clock; zero if it has none.</summary>
    [FieldOffset(TimerDueOffset)]
    public long TimerDue;
}
