using Wetware.Client;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The programs that run on this node.</summary>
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
