namespace Wetware.Rom.Host;

/// <summary>Calls the WebAssembly functions outside the .NET runtime.</summary>
internal static unsafe class Native
{
    /// <summary>Set once, before the program starts. Null if the assembly does not run in a linked module.</summary>
    public static SharedBlock* Shared { get; set; }

    /// <summary>Calls a function. Each argument is passed in 64 bits, and narrowed to the type of its parameter.</summary>
    public static Errno Call(NativeFunction function, params ReadOnlySpan<long> arguments)
    {
        fixed (long* first = arguments)
        {
            return (Errno)((delegate* unmanaged<int, long*, int>)Shared->Gate)((int)function, first);
        }
    }

    /// <exception cref="IOException">The function failed.</exception>
    public static void Require(NativeFunction function, params ReadOnlySpan<long> arguments) => Check(Call(function, arguments), function);

    /// <exception cref="IOException">The number is that of an error.</exception>
    public static void Check(Errno errno, NativeFunction function)
    {
        if (errno != Errno.Success)
        {
            throw new IOException($"{function} failed with the WASI error {(int)errno}");
        }
    }
}
