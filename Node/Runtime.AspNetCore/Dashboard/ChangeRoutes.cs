using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Display;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Text;
using Wetware.Protocol.Changes;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The dry runs of an operator's changes, and the removal of a member.</summary>
internal static class ChangeRoutes
{
    public static void Map(HttpApi api)
    {
        Add("policy", static async (call, dry, stop) => await dry.SetPolicyAsync(await ReadBodyAsync(call, stop), stop));
        Add("policy/clear", static (_, dry, stop) => dry.SetPolicyAsync("", stop));
        Add("revocation", static async (call, dry, stop) => await dry.RevokeAsync(FromBase64(await ReadBodyAsync(call, stop)), stop));
        Add("members/{member}/remove", static async (call, dry, stop) => await dry.RemoveMemberAsync(await FindAsync(call, stop), stop));
        Add("members/{member}/drain", static async (call, dry, stop) => await dry.DrainMemberAsync(await FindAsync(call, stop), stop));
        Add("members/{member}/replace", ReplaceAsync);
        Add("groups/{group}/recover", static (call, dry, stop) => dry.RecoverGroupAsync(new(call.Number<ulong>("group")), stop));
        Add("groups/{group}/drop", static (call, dry, stop) => dry.DropGroupAsync(new(call.Number<ulong>("group")), stop));
        Add("queue/purge", static (call, dry, stop) => dry.PurgeQueueAsync(call.Text("name"), stop));
        Add("queue/delete", static (call, dry, stop) => dry.DeleteQueueAsync(call.Text("name"), stop));
        Add("queue/drop", static (call, dry, stop) => dry.RemoveMessagesAsync(call.Text("name"), [call.Number<ulong>("offset")], stop));
        Add("key/delete", static (call, dry, stop) =>
            dry.DeleteKeyAsync(call.Text("name"), new(call.Value("group", NumberText.Whole<ulong>, "1")), stop)
        );
        Add("blob/remove", static (call, dry, stop) => dry.RemoveBlobAsync(call.Value("id", ParseBlob), stop));
        Add("crawl/delete", static (call, dry, stop) => dry.DeleteCrawlAsync(call.Number<ulong>("id"), stop));
        Add("machine/remove", static (call, dry, stop) => dry.RemoveMachineAsync(call.Text("name"), stop));
        Add("detached/remove", static (call, dry, stop) => dry.RemoveProgramAsync(call.Text("name"), stop));
        api.Action("/api/members/{member}/remove", RemoveAsync);

        void Add(string path, Func<HttpCall, DryRunClient, CancellationToken, Task<Assessment>> assess) =>
            api.Map(HttpMethods.Post, "/api/dry-run/" + path, async (call, stop) =>
                Results.Json(AssessmentDisplay.Json(await assess(call, call.Session.DryRun, stop)), JsonSerializerOptions.Web)
            );
    }

    private static async Task<string> RemoveAsync(HttpCall call, CancellationToken stop)
    {
        // Refuse a parameter such as dryRun. These routes ignore unknown parameters, so a caller who guesses that name would otherwise
        // really remove the member.
        if (call.Context.Request.Query.Keys.Any(static name => name.StartsWith("dry", StringComparison.OrdinalIgnoreCase)))
        {
            throw new WetwareException(FailureReason.Invalid, "for a dry run, post to /api/dry-run/members/NAME/remove");
        }

        var members = call.Value("force", static text => BooleanText.Parse(text), "false")
            ? call.Session.Members.Forced
            : call.Session.Members;
        var member = await FindAsync(call, stop);
        await members.RemoveAsync(member, HttpLimits.ActionTimeout / 2, stop);
        return $"{member} is no longer a member";
    }

    private static async Task<Assessment> ReplaceAsync(HttpCall call, DryRunClient dry, CancellationToken stop)
    {
        var members = await call.Session.Members.ListAsync(stop);
        var with = call.Text("with", "") is [_, ..] named ? MemberDisplay.Find(members, named).Node : NodeId.None;
        return await dry.ReplaceMemberAsync(MemberDisplay.Find(members, call.Text("member")).Node, with, stop);
    }

    private static Cid ParseBlob(string text) =>
        Cid.TryParse(text, out var cid)
            ? cid
            : throw new WetwareException(FailureReason.Invalid, "the parameter 'id' is not the id of a blob");

    private static async Task<NodeId> FindAsync(HttpCall call, CancellationToken stop) =>
        MemberDisplay.Find(await call.Session.Members.ListAsync(stop), call.Text("member")).Node;

    private static async Task<string> ReadBodyAsync(HttpCall call, CancellationToken stop)
    {
        using var reader = new StreamReader(call.Context.Request.Body, leaveOpen: true);
        var body = await reader.ReadToEndAsync(stop);
        return string.IsNullOrWhiteSpace(body) ? throw new WetwareException(FailureReason.Invalid, "the body is empty") : body;
    }

    private static byte[] FromBase64(string text) =>
        System.Buffers.Text.Base64.IsValid(text)
            ? Convert.FromBase64String(text)
            : throw new WetwareException(FailureReason.Invalid, "the body must be a signed revocation or succession in base64");
}
