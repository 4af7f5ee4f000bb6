using System.ComponentModel;
using System.Globalization;
using Wetware.Tooling.Processes;

namespace Wetware.Bench.Wasm;

/// <summary>Runs the kernels as native code, if gcc is installed.</summary>
internal static class NativeRun
{
    /// <summary>The best time of each kernel in milliseconds; empty if gcc or the source is missing.</summary>
    public static Dictionary<string, double> Kernels(int rounds)
    {
        var times = new Dictionary<string, double>();
        var program = Path.GetTempFileName();
        try
        {
            if (!File.Exists(Wasm.Kernels.Source) || Output("gcc", ["-O2", "-o", program, Wasm.Kernels.Source]) is null)
            {
                return times;
            }

            foreach (var line in Output(program, [rounds.ToString(CultureInfo.InvariantCulture)])?.Split('\n') ?? [])
            {
                var name = line.Split(' ')[0];
                var at = line.LastIndexOf('=');
                if (at > 0)
                {
                    times["k_" + name] = double.Parse(line[(at + 1)..], CultureInfo.InvariantCulture);
                }
            }

            return times;
        }
        finally
        {
            File.Delete(program);
        }
    }

    /// <summary>The output of a program. If it is not installed or fails, prints a note and returns null.</summary>
    public static string? Output(string program, string[] arguments)
    {
        try
        {
            var ended = ChildProcess.Run(program, arguments, Pipes.Output);
            if (ended.Code == 0)
            {
                return ended.Output;
            }

            Console.WriteLine($"{program} ended with {ended.Code}");
            return null;
        }
        catch (Win32Exception)
        {
            Console.WriteLine($"{program} is not installed: nothing to compare with");
            return null;
        }
    }
}
