using Wetware.Core.Threading;
using Wetware.Wasm;
using Wetware.Wasm.Platform;

namespace Wetware.Wasmtime;

/// <summary>The program of a <see cref="CompilerProcess"/>.</summary>
internal static class CompilerMain
{
    // This nice value gives the compiler a third of the scheduling weight of an ordinary thread. With much less, programs would not start
    // at all on a busy host.
    private const int Niceness = 5;

    /// <summary>
    /// Runs the compiler's main loop. It keeps reading standard input during a compilation, so that it notices when the parent exits.
    /// </summary>
    public static void Run()
    {
        HostThread.LowerPriority(Niceness);
        using var input = new BinaryReader(Console.OpenStandardInput());
        using var output = new BinaryWriter(Console.OpenStandardOutput());

        // Crash on any unexpected exception: the parent reports a crash, but would wait forever for a missing answer.
        var guard = new Guard(static failure => Environment.FailFast(failure.Message, failure));
        while (input.BaseStream.ReadByte() is var isComponent and >= 0)
        {
            var settings = EngineSettings.Read(input);
            var bytes = input.ReadBytes(input.ReadInt32());
            guard
                .CreateThread("compiler", () => Answer(isComponent != 0 ? Compiler.Components : Compiler.Modules, output, bytes, settings))
                .Start();
        }
    }

    private static void Answer(Compiler compiler, BinaryWriter output, byte[] bytes, EngineSettings settings)
    {
        var (refusal, code) = ("", Array.Empty<byte>());
        try
        {
            code = compiler.Translate(bytes, settings);
        }
        catch (ModuleException refused)
        {
            refusal = refused.Message;
        }

        output.Write(refusal);
        output.Write(code.Length);
        output.Write(code);
    }
}
