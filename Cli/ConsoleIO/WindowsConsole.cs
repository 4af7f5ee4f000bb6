using System.Runtime.InteropServices;
using System.Text;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Makes standard output and error on Windows behave as on Unix.</summary>
internal static partial class WindowsConsole
{
    private const int Output = -11;
    private const int Error = -12;

    // ENABLE_PROCESSED_OUTPUT and ENABLE_VIRTUAL_TERMINAL_PROCESSING.
    private const int Escapes = 1 | 4;

    /// <summary>Turns on UTF-8 and escape sequences. In the console's code page, most of Unicode would become question marks.</summary>
    public static void Prepare()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        var (isOutputShown, isErrorShown) = (TryEnableEscapes(Output), TryEnableEscapes(Error));
        if ((isOutputShown || isErrorShown) && GetConsoleOutputCP() is var before && before != utf8.CodePage)
        {
            // The code page belongs to the console window and outlives the process, so restore it at exit.
            Console.OutputEncoding = utf8;
            AppDomain.CurrentDomain.ProcessExit += (_, _) => _ = SetConsoleOutputCP(before);
        }

        Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true });
        Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true });
    }

    /// <summary>Like write(2): returns the number of bytes, or -1 and sets the last error.</summary>
    public static int Write(bool isError, ReadOnlySpan<byte> bytes) =>
        WriteFile(GetStdHandle(isError ? Error : Output), bytes, bytes.Length, out var written, 0) != 0 ? written : -1;

    /// <summary>
    /// Whether an error is ERROR_BROKEN_PIPE, ERROR_NO_DATA or ERROR_PIPE_NOT_CONNECTED. .NET's console stream hides these errors, and
    /// reports success.
    /// </summary>
    public static bool IsBrokenPipe(int error) => error is 109 or 232 or 233;

    /// <summary>Returns false if the stream is not a console.</summary>
    private static bool TryEnableEscapes(int stream)
    {
        var handle = GetStdHandle(stream);
        if (GetConsoleMode(handle, out var mode) == 0)
        {
            return false;
        }

        _ = SetConsoleMode(handle, mode | Escapes);
        return true;
    }

    [LibraryImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int WriteFile(nint file, ReadOnlySpan<byte> bytes, int count, out int written, nint overlapped);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetConsoleMode(nint console, out int mode);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetConsoleMode(nint console, int mode);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetConsoleOutputCP();

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetConsoleOutputCP(int page);
}
