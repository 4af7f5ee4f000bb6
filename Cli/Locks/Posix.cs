using System.Runtime.InteropServices;

namespace Wetware.Cli.Locks;

/// <summary>The calls for job control that .NET does not offer. Where numbers differ, the second is that of macOS and the BSDs.</summary>
internal static partial class Posix
{
    public const int SigHup = 1;
    public const int SigInt = 2;
    public const int SigQuit = 3;
    public const int SigKill = 9;
    public const int SigPipe = 13;
    public const int SigTerm = 15;
    public const int SigTtin = 21;
    public const int SigTtou = 22;

    public const nint DefaultAction = 0;
    public const nint Ignore = 1;

    /// <summary>A buffer size, in 64-bit words, that is enough for any of the opaque C structures on all systems.</summary>
    public const int OpaqueWords = 128;

    public static int SigUsr1 => OperatingSystem.IsLinux() ? 10 : 30;

    public static int SigUsr2 => OperatingSystem.IsLinux() ? 12 : 31;

    public static int SigChld => OperatingSystem.IsLinux() ? 17 : 20;

    public static int SigCont => OperatingSystem.IsLinux() ? 18 : 19;

    public static int SigTstp => OperatingSystem.IsLinux() ? 20 : 18;

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static partial int Kill(int process, int signal);

    [LibraryImport("libc", EntryPoint = "raise")]
    public static partial int Raise(int signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    public static partial nint SetAction(int signal, nint action);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    public static partial int SwapAction(int signal, ReadOnlySpan<long> action, Span<long> former);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    public static partial int Wait(int process, out int status, int options);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int OwnGroup();

    [LibraryImport("libc", EntryPoint = "getpgid")]
    public static partial int GroupOf(int process);

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    public static partial int GetForeground(int terminal);

    [LibraryImport("libc", EntryPoint = "tcsetpgrp")]
    public static partial int SetForeground(int terminal, int group);

    [LibraryImport("libc", EntryPoint = "isatty")]
    public static partial int IsTerminal(int file);

    [LibraryImport("libc", EntryPoint = "lseek")]
    public static partial nint Seek(int file, nint offset, int origin);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "prctl")]
    public static partial int Control(int option, nint second, nint third, nint fourth, nint fifth);
}
