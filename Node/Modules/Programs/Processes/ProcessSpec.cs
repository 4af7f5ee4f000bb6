using Wetware.Client.Net;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>The program to run and its environment. Owns its streams and its session.</summary>
/// <param name="Cid">The content id of the module's bytecode.</param>
/// <param name="Module">The compiled bytecode.</param>
/// <param name="Arguments">All arguments, the program's name first.</param>
/// <param name="Environment">The environment variables.</param>
/// <param name="Streams">The standard streams.</param>
/// <param name="Session">The session that the program gets over its socket; null for none.</param>
/// <param name="NewExecutor">Creates the executor (the capability that starts child programs) for the process with the given pid.</param>
internal sealed record ProcessSpec(
    Cid Cid,
    IModule Module,
    IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Environment,
    ProcessStreams Streams,
    HeldSession? Session,
    Func<uint, Executor.Client> NewExecutor
) : IDisposable
{
    /// <summary>Whether the program's session includes an executor.</summary>
    public bool HasExecutor { get; init; }

    /// <summary>The folders that only this program sees, in addition to those of all programs.</summary>
    public IReadOnlyList<Wasm.Wasi.Preopen> Folders { get; init; } = [];

    public EntryPoint Entry { get; init; } = EntryPoint.Main;

    /// <summary>How long the program can run. It applies only if it is shorter than the limits of the node and the account.</summary>
    public TimeSpan? WallTimeMax { get; init; }

    /// <summary>The name of the import module through which a program gets its socket to the node.</summary>
    public const string SocketModule = "ww";

    /// <summary>Whether the program imports its socket. If not, it gets none.</summary>
    public bool HasSocket => ImportsSocket(Module);

    public static bool ImportsSocket(IModule module) => module.Imports.Any(static import => import.Module == SocketModule);

    public void Dispose()
    {
        Streams.Dispose();
        Session?.Dispose();
    }
}
