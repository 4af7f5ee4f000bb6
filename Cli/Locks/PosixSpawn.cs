using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Wetware.Cli.Locks;

/// <summary>
/// Starts a program as a shell does. <see cref="System.Diagnostics.Process"/> cannot make a process group, prefers the current folder to
/// the PATH, and leaves SIGPIPE ignored.
/// </summary>
internal static partial class PosixSpawn
{
    public const string Shell = "/bin/sh";

    // POSIX_SPAWN_SETPGROUP and POSIX_SPAWN_SETSIGDEF.
    private const short NewGroupAndDefaultSignals = 0x02 | 0x04;

    // ENOEXEC.
    private const int UnknownFormat = 8;

    /// <summary>Starts the leader of a new process group, and returns its id.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">Each is NAME=VALUE.</param>
    /// <param name="pipe">The end of a pipe that replaces one of the program's standard streams; null to replace none.</param>
    /// <param name="stream">The file descriptor that the pipe replaces, such as 1 for standard output.</param>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public static int Start(string[] command, string[] environment, SafeHandle? pipe, int stream)
    {
        Span<long> attributes = stackalloc long[Posix.OpaqueWords];
        Span<long> actions = stackalloc long[Posix.OpaqueWords];
        Span<long> signals = stackalloc long[Posix.OpaqueWords];
        signals.Clear();
        Check(InitAttributes(attributes));
        Check(InitActions(actions));
        try
        {
            Check(AddSignal(signals, Posix.SigPipe));
            Check(SetDefaultSignals(attributes, signals));
            Check(SetFlags(attributes, NewGroupAndDefaultSignals));
            if (pipe is not null)
            {
                Check(AddDuplicate(actions, (int)pipe.DangerousGetHandle(), stream));
            }

            var error = Spawn(out var process, command[0], actions, attributes, [.. command, null], [.. environment, null]);
            if (error == UnknownFormat)
            {
                // The file is not a known executable format. Treat it as a script without "#!", and run it with the shell.
                error = Spawn(
                    out process,
                    Shell,
                    actions,
                    attributes,
                    ["sh", "-c", "exec \"$@\"", "ww", .. command, null],
                    [.. environment, null]
                );
            }

            Check(error);
            return process;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
        }
    }

    private static void Check(int error)
    {
        if (error != 0)
        {
            throw new Win32Exception(error);
        }
    }

    [LibraryImport("libc", EntryPoint = "posix_spawnp", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Spawn(
        out int process,
        string file,
        Span<long> actions,
        Span<long> attributes,
        [In] string?[] arguments,
        [In] string?[] environment
    );

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int InitAttributes(Span<long> attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static partial int DestroyAttributes(Span<long> attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int SetFlags(Span<long> attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static partial int SetDefaultSignals(Span<long> attributes, Span<long> signals);

    [LibraryImport("libc", EntryPoint = "sigaddset")]
    private static partial int AddSignal(Span<long> signals, int signal);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static partial int InitActions(Span<long> actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static partial int DestroyActions(Span<long> actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static partial int AddDuplicate(Span<long> actions, int from, int to);
}
