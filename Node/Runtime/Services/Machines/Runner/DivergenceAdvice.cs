using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>What a replica of a machine says when it differs from the others, or from the results that its log has recorded.</summary>
internal static class DivergenceAdvice
{
    public static string Finding(string machine, Divergence divergence) =>
        $"{divergence.Finding} (machine '{machine}'); its code or its runtime (now .NET {Environment.Version}) has changed, "
        + "or the code is not deterministic";

    public static string Remedy(string machine, Divergence divergence) =>
        divergence.IsOutvoted
            ? "roll back the build or the runtime, and make the change under a new version; if this node then still differs, or the new "
                + $"results are right, run 'ww machine accept {machine}', which gives all replicas the state of one"
            : "start all replicas, and roll back a new build or make the machine deterministic; if they still differ, run "
                + $"'ww machine accept {machine}', which gives all replicas the state of one";

    /// <summary>Why a call gets no answer from the replica.</summary>
    public static string Refusal(string machine, Divergence divergence) =>
        $"a replica that may be wrong does not answer: {Finding(machine, divergence)}. To go on, {Remedy(machine, divergence)}";
}
