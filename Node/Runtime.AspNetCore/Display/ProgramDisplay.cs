using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Display;

/// <summary>Detached programs (those that the cluster keeps running) as <c>ww</c> and the dashboard show them.</summary>
internal static class ProgramDisplay
{
    public static object Describe(ProgramStatus program) =>
        new
        {
            name = program.Spec.Name,
            owner = program.Owner.ToString(),
            revision = program.Revision,
            module = program.Spec.Module.ToString(),
            args = program.Spec.Arguments,
            env = program.Spec.Environment,
            grants = program.Spec.Grants,
            peer = program.Spec.Node,
            query = program.Spec.Query,
            anchor = program.Spec.Anchor,
            engine = program.Spec.Engine,
            function = program.Spec.Function,
            count = program.Spec.Count,
            ttlSeconds = program.Spec.LockTimeToLive.TotalSeconds,
            restart = Restart(program.Spec),
            folderBytes = program.Spec.FolderBytes,
            instances = program.Instances.Select(one => Describe(program, one)),
        };

    public static object Describe(ProgramStatus program, ProgramInstance instance) =>
        new
        {
            name = program.Spec.Name,
            index = instance.Index,
            nodeName = NodeOf(instance),
            state = State(instance),
            pid = instance.State == ProgramState.Running ? instance.Process.Process : (ulong?)null,
            restarts = instance.Restarts,
            fencingToken = instance.FencingToken,
            since = instance.State == ProgramState.Pending ? (DateTimeOffset?)null : instance.Since,
            folderFull = instance.IsFolderFull,
            note = Note(instance),
        };

    public static string? NodeOf(ProgramInstance instance) => instance.Node.IsNone ? null : NodeName.Of(instance.Node);

    public static string State(ProgramInstance instance) => instance.State.ToString().ToLowerInvariant();

    public static string Restart(ProgramSpec spec) =>
        spec.Restart == ProgramRestart.OnFailure ? "on-failure" : spec.Restart.ToString().ToLowerInvariant();

    public static string Note(ProgramInstance instance)
    {
        var reason = instance is { State: ProgramState.Running, Reason.Length: > 0 } ? $"previous run: {instance.Reason}" : instance.Reason;
        return instance.IsFolderFull ? $"its folder is full; {reason}".TrimEnd(';', ' ') : reason;
    }
}
