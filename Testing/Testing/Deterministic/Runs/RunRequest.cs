using Wetware.Linearizability;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// A request from the test's process (the parent) to a worker (the child process that runs simulations) to execute one run. It is sent as
/// one line of JSON.
/// </summary>
/// <param name="Type">The type that declares the scenario, with its assembly.</param>
/// <param name="Method">The name of the scenario's method.</param>
/// <param name="Options">The options, without callbacks.</param>
/// <param name="Plan">The run's seed, and which of its generated calls and faults it uses.</param>
internal sealed record RunRequest(string Type, string Method, ClusterSimulatorOptions Options, RunPlan Plan)
{
    /// <summary>The base directory of the parent process, so that the scenario finds the files beside its assembly.</summary>
    public string BaseDirectory { get; init; } = AppContext.BaseDirectory;

    /// <summary>The two parts of the option <c>Accepts</c>, which has no public members to serialize.</summary>
    public GapKinds AcceptedKinds { get; init; } = Options.Accepts.Among(~GapKinds.None);

    /// <inheritdoc cref="AcceptedKinds"/>
    public Gap[] AcceptedNames { get; init; } = Options.Accepts.Named;

    /// <summary>Whether the static fields of the application are reset for each run.</summary>
    public bool ResetsStatics { get; init; }

    /// <summary>Where the parent finds the native libraries of packages.</summary>
    public string[] NativeFolders { get; init; } =
        (AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES") as string ?? "").Split(
            Path.PathSeparator,
            StringSplitOptions.RemoveEmptyEntries
        );
}
