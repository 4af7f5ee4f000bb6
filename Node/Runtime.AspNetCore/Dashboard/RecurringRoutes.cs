using Wetware.AspNetCore.Display;
using Wetware.Client;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>
/// The dashboard's routes for recurring publishes. Their names may contain slashes, so they are passed in the query string.
/// </summary>
internal static class RecurringRoutes
{
    public static void Map(HttpApi api)
    {
        api.View("/api/recurring", async (call, stop) =>
        {
            var prefix = call.Text("prefix", "");
            return Rows.Of(
                from status in await call.Session.Recurring.ListAsync(stop)
                where status.Definition.Name.StartsWith(prefix, StringComparison.Ordinal)
                select Describe(call, status)
            );
        });
        api.Action("/api/recurring/pause", async (call, stop) =>
        {
            await call.Session.Recurring.PauseAsync(call.Text("name"), stop);
            return $"recurring publish '{call.Text("name")}' is paused";
        });
        api.Action("/api/recurring/resume", async (call, stop) =>
        {
            await call.Session.Recurring.ResumeAsync(call.Text("name"), stop);
            return $"recurring publish '{call.Text("name")}' is resumed";
        });
        api.Action("/api/recurring/trigger", async (call, stop) =>
        {
            await call.Session.Recurring.TriggerAsync(call.Text("name"), stop);
            return $"the message of '{call.Text("name")}' is published";
        });
    }

    private static object Describe(HttpCall call, RecurringStatus status) =>
        new
        {
            status.Definition.Name,
            status.Definition.Queue,
            schedule = RecurringDisplay.Schedule(status.Definition),
            state = RecurringDisplay.State(status),
            paused = status.IsPaused,
            status.Problem,
            status.Next,
            status.Last,
            status.Published,
            status.Skipped,
            mayManage = call.May(ServiceNames.Queues, GrantText.Manage, status.Definition.Queue),
            mayPublish = call.May(ServiceNames.Queues, GrantText.Publish, status.Definition.Queue),
        };
}
