using Wetware.Protocol.Wire;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Processes;

/// <summary>How a process ended.</summary>
/// <param name="Ending">Whether it exited, trapped or was killed.</param>
/// <param name="ExitCode">The exit code of the program; 134 after a trap and 137 after a kill, as in shells.</param>
/// <param name="Reason">Why it trapped, or "killed"; empty if it exited by itself.</param>
/// <param name="Results">If the caller named an exported function to run, the values that it returned, separated by spaces.</param>
internal readonly record struct ProcessEnd(Ending Ending, uint ExitCode, string Reason, string Results = "")
{
    // 128 plus the numbers of SIGABRT and SIGKILL.
    private const uint TrapCode = 134;
    private const uint KillCode = 137;

    public static ProcessEnd Exited(uint code) => new(Ending.Exited, code, string.Empty);

    public static ProcessEnd Trapped(string reason) => new(Ending.Trapped, TrapCode, Printable(reason));

    /// <summary>
    /// Shortens a reason and removes its control characters. A reason can quote names from the module, and goes to logs and terminals.
    /// </summary>
    public static string Printable(string reason) =>
        string.Concat(reason.Take(Limits.ReasonCharactersMax).Select(static one => char.IsControl(one) ? ' ' : one));

    public static ProcessEnd Killed() => new(Ending.Killed, KillCode, "killed");

    /// <summary>
    /// Converts what a running program has thrown: an exit, a trap, a missing import, or a bug in a host function. Each ends the program,
    /// but not the node that runs it.
    /// </summary>
    public static ProcessEnd Of(Exception failure) =>
        failure switch
        {
            WasiExitException exit => Exited(exit.Code),
            TrapException { Kind: TrapKind.Interrupted } => Killed(),
            _ => Trapped(failure.Message),
        };
}
