using Wetware.AspNetCore.Display;
using Wetware.Client;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The programs that run on this node, and the detached ones, which the cluster keeps running.</summary>
internal static class ProgramRoutes
{
    public static void Map(HttpApi api)
    {
        api.View("/api/programs", async (call, stop) => Rows.Of((await call.Session.Processes.ListAsync(stop)).Select(Describe)));
        api.View("/api/program", async (call, stop) =>
            new { output = System.Text.Encoding.UTF8.GetString(await call.Session.Processes.TailAsync(call.Number<uint>("pid"), stop)) }
        );
        api.Action("/api/programs/{pid}/kill", async (call, stop) =>
        {
            await call.Session.Processes.KillAsync(call.Number<uint>("pid"), stop);
            return $"program {call.Text("pid")} is killed";
        });
        api.View("/api/detached", async (call, stop) =>
            Rows.Of((await call.Session.Programs.ListAsync(stop)).SelectMany(static program => program.Instances, ProgramDisplay.Describe))
        );
        api.View("/api/detached/output", async (call, stop) =>
        {
            var program = await call.Session.Programs.GetAsync(call.Text("name"), stop);
            var instance = program.Instances.FirstOrDefault(one =>
                program.Spec.Count > 0 ? one.Index == call.Number<int>("index") : ProgramDisplay.NodeOf(one) == call.Text("node", "")
            );
            return new
            {
                output = System.Text.Encoding.UTF8.GetString(
                    instance is null ? [] : await call.Session.Programs.TailAsync(program.Spec.Name, instance, stop)
                ),
            };
        });
    }

    private static object Describe(ProcessInfo program) =>
        new
        {
            program.Pid,
            program.Parent,
            cid = program.Cid.ToString(),
            program.Arguments,
            program.Began,
        };
}
