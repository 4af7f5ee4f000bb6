using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text;
using Wetware.Rom.Files;
using Wetware.Rom.Host;

namespace Wetware.Rom;

/// <summary>The methods that the linker's WebAssembly code calls.</summary>
internal static unsafe class Startup
{
    private const int UnhandledExitCode = 1;

    public static FileSystem Files => field ??= new();

    /// <summary>Runs the program, and exits.</summary>
    public static void Run(SharedBlock* shared)
    {
        Native.Shared = shared;
        var arguments = ReadArguments();

        // Unlike Encoding.UTF8, this encoding has no byte order mark, which the reader would drop from the input.
        Console.SetIn(new StreamReader(new StandardInput(), new UTF8Encoding(false), detectEncodingFromByteOrderMarks: false));
        try
        {
            Environment.ExitCode = RunMain(Marshal.PtrToStringUTF8(shared->Program)!, arguments);
        }
        catch (Exception unhandled)
        {
            ExceptionHandling.RaiseAppDomainUnhandledExceptionEvent(unhandled);
            Console.Error.WriteLine($"Unhandled exception. {unhandled}");
            Environment.ExitCode = UnhandledExitCode;
        }

        Environment.Exit(Environment.ExitCode);
    }

    /// <summary>Answers a system call of the runtime's C library.</summary>
    /// <param name="call">The <see cref="Syscall"/>, followed by its arguments. The result replaces the first word.</param>
    public static void Answer(long* call) => call[0] = Files.Answer((Syscall)call[0], call + 1);

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The trimmer keeps the entry point, and the method that it calls.")]
    private static int RunMain(string program, string[] arguments)
    {
        var assembly = Assembly.Load(new AssemblyName { Name = program });
        Assembly.SetEntryAssembly(assembly);
        var main = assembly.EntryPoint!;
        var parameters = Array.ConvertAll(main.GetParameters(), static parameter => parameter.ParameterType);

        // For an async Main, the compiler adds the entry point <Main>, which would block the only thread until the task ends.
        if (main.IsSpecialName)
        {
            const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
            var type = main.DeclaringType!;
            main = type.GetMethod("<Main>$", Static, parameters) ?? type.GetMethod("Main", Static, parameters)!;
        }

        var result = main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, parameters.Length == 0 ? [] : [arguments], null);
        if (result is Task task)
        {
            EventLoop.RunUntil(task);
            task.GetAwaiter().GetResult();
        }

        return result switch
        {
            int code => code,
            Task<int> code when main.ReturnType == typeof(Task<int>) => code.Result,
            _ => Environment.ExitCode,
        };
    }

    /// <summary>Returns the arguments after the program's name, and tells the runtime all of them.</summary>
    private static string[] ReadArguments()
    {
        int count;
        int bytes;
        Native.Require(NativeFunction.ArgsSizesGet, (long)&count, (long)&bytes);
        var pointers = new nint[count];
        fixed (nint* first = pointers)
        fixed (byte* text = new byte[bytes])
        {
            Native.Require(NativeFunction.ArgsGet, (long)first, (long)text);
            Native.Call(NativeFunction.MonoWasmSetMainArgs, count, (long)first);
            var arguments = new string[Math.Max(0, count - 1)];
            for (var i = 0; i < arguments.Length; i++)
            {
                arguments[i] = Marshal.PtrToStringUTF8(pointers[i + 1])!;
            }

            return arguments;
        }
    }
}
