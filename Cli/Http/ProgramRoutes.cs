using Wetware.Client;

namespace Wetware.Cli.Http;

/// <summary>The programs that run on this node.</summary>
internal static class ProgramRoutes
{
    public static void Map(HttpApi api)
    {
        api.View("/api/programs", async (call, stop) => Rows.Of((await call.Session.Processes.ListAsync(stop)).Select(Describe)));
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
