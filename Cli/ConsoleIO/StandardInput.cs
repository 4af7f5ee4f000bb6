using System.Runtime.InteropServices;
using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Reads the command's standard input.</summary>
internal static partial class StandardInput
{
    private const int GetFlags = 1;
    private const int ReadBytes = 64 << 10;

    /// <summary>
    /// Opens standard input. If the process was started with it closed, returns an empty stream. Descriptor 0 then belongs to a file of the
    /// .NET runtime, which is recognized by its flag FD_CLOEXEC.
    /// </summary>
    public static Stream Open() =>
        OperatingSystem.IsWindows() || Control(0, GetFlags) == 0 ? new InterruptibleInput(Console.OpenStandardInput()) : Stream.Null;

    /// <summary>Opens an input file, or standard input for "-". Opening a named pipe blocks until it has a writer.</summary>
    public static Stream Open(string path)
    {
        using var blocking = Interruption.Blocking();
        return path == "-" ? Open()
            : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite) is var file && file.CanSeek ? file
            : new InterruptibleInput(file);
    }

    /// <summary>The bytes of an argument, or all of standard input if the argument is absent.</summary>
    public static Task<byte[]> ReadUnlessGivenAsync(string? argument, CancellationToken stop) =>
        argument is null ? ReadAllAsync(Open(), stop) : Task.FromResult(Encoding.UTF8.GetBytes(argument));

    /// <summary>Reads one message or value, up to the end of an input.</summary>
    /// <exception cref="CommandException">
    /// The input is larger than the maximum size of a queue message. Reading stops there, because an input can be endless.
    /// </exception>
    public static async Task<byte[]> ReadAllAsync(Stream input, CancellationToken stop)
    {
        using var all = new MemoryStream();
        var buffer = new byte[ReadBytes];
        while (await input.ReadAsync(buffer, stop).ConfigureAwait(false) is > 0 and var read)
        {
            await all.WriteAsync(buffer.AsMemory(0, read), stop).ConfigureAwait(false);
            if (all.Length > QueueLimits.PayloadBytesMax)
            {
                throw new CommandException(
                    $"the input has more than {QueueLimits.PayloadBytesMax >> 20} MiB, which no message or value can have; see 'ww blob'"
                );
            }
        }

        return all.ToArray();
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int file, int command);
}
