namespace Wetware.Wasm.Wasi;

/// <summary>Converts exceptions about files to error numbers.</summary>
internal static class Errnos
{
    /// <summary>Null for an exception that is not about files.</summary>
    public static Errno? Of(Exception fault) =>
        fault switch
        {
            FileNotFoundException or DirectoryNotFoundException => Errno.NoEnt,
            PathTooLongException => Errno.NameTooLong,
            UnauthorizedAccessException => Errno.Access,
            IOException io => OfUnix(io.HResult),
            PlatformNotSupportedException => Errno.NotSup,
            ArgumentException or NotSupportedException => Errno.Inval,
            _ => null,
        };

    private static Errno OfUnix(int number) =>
        number switch
        {
            1 => Errno.Perm,
            2 => Errno.NoEnt,
            13 => Errno.Access,
            16 => Errno.Busy,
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
