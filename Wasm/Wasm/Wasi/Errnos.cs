namespace Wetware.Wasm.Wasi;

/// <summary>Converts exceptions about files to error numbers.</summary>
internal static class Errnos
{
    /// <summary>The upper half of an HRESULT whose lower half is an error number of Windows.</summary>
    private const int WindowsFacility = 0x8007;

    /// <summary>The WASI error number for an exception; null if the exception is not a file system error.</summary>
    public static Errno? Of(Exception fault) =>
        fault switch
        {
            FileNotFoundException or DirectoryNotFoundException => Errno.NoEnt,
            PathTooLongException => Errno.NameTooLong,
            UnauthorizedAccessException => Errno.Access,
            IOException io when io.HResult >>> 16 == WindowsFacility => OfWindows(io.HResult & 0xffff),
            IOException io => OfUnix(io.HResult),
            PlatformNotSupportedException => Errno.NotSup,
            ArgumentException or NotSupportedException => Errno.Inval,
            _ => null,
        };

    private static Errno OfWindows(int number) =>
        number switch
        {
            4 => Errno.MFile,
            5 => Errno.Access,
            17 => Errno.XDev,
            19 => Errno.RoFs,
            32 or 33 => Errno.Busy,
            39 or 112 => Errno.NoSpc,
            80 or 183 => Errno.Exist,
            87 or 123 => Errno.Inval,
            109 or 232 => Errno.Pipe,
            145 => Errno.NotEmpty,
            267 => Errno.NotDir,
            1314 => Errno.Perm,
            _ => Errno.Io,
        };

    private static Errno OfUnix(int number) =>
        number switch
        {
            1 => Errno.Perm,
            2 => Errno.NoEnt,
            13 => Errno.Access,

            // EWOULDBLOCK, which is 11 on Linux and 35 on macOS, means that the file is locked.
            11 or 16 or 35 => Errno.Busy,
            17 => Errno.Exist,
            18 => Errno.XDev,
            20 => Errno.NotDir,
            21 => Errno.IsDir,
            22 => Errno.Inval,
            24 => Errno.MFile,
            27 => Errno.FBig,
            28 => Errno.NoSpc,
            30 => Errno.RoFs,
            32 => Errno.Pipe,
            36 => Errno.NameTooLong,
            39 or 66 => Errno.NotEmpty,
            _ => Errno.Io,
        };
}
