using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Wasm;

namespace Wetware.Wasmtime;

/// <summary>Starts this assembly as a program, with the runtime and the libraries of the application.</summary>
internal static class ChildProgram
{
    public const string Missing =
        "a self-contained or single-file application cannot start its child process; for modules, set WasmtimeEngine.CompilesInProcess";

    private static readonly string s_assembly = typeof(ChildProgram).Assembly.Location;
    private static readonly string s_libraries = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? "").Split(';')[0];
    private static readonly string s_runtime = s_libraries.Replace(".deps.json", ".runtimeconfig.json", StringComparison.Ordinal);
    private static readonly string s_dotnet = Path.GetFullPath(
        Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet")
    );

    public static bool CanStart { get; } = Array.TrueForAll([s_assembly, s_libraries, s_runtime, s_dotnet], File.Exists);

    /// <summary>
    /// The child's standard input, without a buffer. The stream that .NET offers on Windows has one: it holds short writes back, and lets
    /// asynchronous writes overtake them. <see cref="End"/> closes the pipe.
    /// </summary>
    public static Stream InputOf(Process child) =>
        child.StandardInput.BaseStream is FileStream buffered
            ? new FileStream(buffered.SafeFileHandle, FileAccess.Write, bufferSize: 0)
            : child.StandardInput.BaseStream;

    /// <summary>Kills a child, and releases its pipes.</summary>
    public static void End(Process child)
    {
        child.Kill();
        child.WaitForExit();
        child.StandardInput.BaseStream.Dispose();
        child.StandardOutput.Dispose();
        child.StandardError.Dispose();
        child.Dispose();
    }

    /// <summary>Describes how a child process ended without sending an answer.</summary>
    public static string Crash(Process child)
    {
        child.Kill();
        child.WaitForExit();
        return $"ended with code {child.ExitCode} {child.StandardError.ReadToEnd().Trim().Split('\n')[0]}".TrimEnd();
    }

    /// <summary>Starts a child process. All its standard streams are pipes.</summary>
    /// <exception cref="ModuleException">The system refuses the process.</exception>
    public static Process Start(params string[] arguments)
    {
        Invariant.Check(typeof(ChildProgram).Assembly.EntryPoint?.Name == nameof(ChildMain.Main));
        var start = new ProcessStartInfo(
            s_dotnet,
            ["exec", "--runtimeconfig", s_runtime, "--depsfile", s_libraries, s_assembly, .. arguments]
        )
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
            Environment =
            {
                ["DOTNET_EnableDiagnostics"] = "0",
                ["DOTNET_STARTUP_HOOKS"] = null,
                ["DOTNET_gcServer"] = "0",
            },
        };
        try
        {
            return CanStart ? Process.Start(start)! : throw new ModuleException(ModuleFault.LimitExceeded, Missing);
        }
        catch (Win32Exception failure)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, failure.Message);
        }
    }
}
