using Wetware.Core.Threading;
using Wetware.Wasm;
using Wetware.Wasm.Platform;

namespace Wetware.Wasmtime;

/// <summary>The program of a <see cref="CompilerProcess"/>.</summary>
internal static class CompilerMain
{
    // A third of the weight of an ordinary thread. With much less, a busy machine would not start programs at all.
    private const int Niceness = 5;

    /// <summary>This thread keeps reading, so that it notices the end of the parent during a compilation too.</summary>
    public static void Run()
    {
        HostThread.LowerPriority(Niceness);
        using var input = new BinaryReader(Console.OpenStandardInput());
        using var output = new BinaryWriter(Console.OpenStandardOutput());

        // This process only compiles. Its parent reports a crash, but would wait for an answer that never comes.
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
