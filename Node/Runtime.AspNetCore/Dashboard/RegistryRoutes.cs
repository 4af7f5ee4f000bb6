using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Wetware.AspNetCore.Display;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The global names of processes. The parameter <c>environment</c> selects the namespace in which names are unique.</summary>
internal static class RegistryRoutes
{
    private const string All = "/api/registry";
    private const string One = All + "/{**name}";

    public static void Map(HttpApi api)
    {
        api.Map(HttpMethods.Post, All, PutAsync);
        api.Map(HttpMethods.Get, One, (call, stop) => AnswerAsync(call, call.Session.Names.GetAsync, stop));
        api.Map(HttpMethods.Delete, One, (call, stop) => AnswerAsync(call, call.Session.Names.RemoveAsync, stop));
        api.View(All, async (call, stop) =>
            Rows.Of(
                (await call.Session.Names.ListAsync(Environment(call), stop)).Select(static entry =>
                    ProcessDisplay.Describe(entry.Key, entry.Value)
                )
            )
        );
    }

    private static string Environment(HttpCall call) => call.Text("environment", "");

    private static async Task<IResult> AnswerAsync(
        HttpCall call,
        Func<string, string, CancellationToken, Task<ProcessAddress?>> ask,
        CancellationToken stop
    )
    {
        // Read the name from the raw request target. The web server decodes everything in a path except %2F, so two names can give the same
        // decoded path.
        var path = call.Context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0];
        var name = path.IndexOf(All + "/", StringComparison.Ordinal) is var at and >= 0
            ? Uri.UnescapeDataString(path.AsSpan(at + All.Length + 1))
            : call.Text("name");
        var process = await ask(name, Environment(call), stop)
            ?? throw new WetwareException(FailureReason.NotFound, $"there is no name '{name}'");
        return Results.Json(ProcessDisplay.Describe(name, process), JsonSerializerOptions.Web);
    }

    private static async Task<IResult> PutAsync(HttpCall call, CancellationToken stop)
    {
        var body = await ReadAsync(call.Context.Request.Body, stop);
        var name = Text(Field("name")) ?? throw Malformed();
        var node = Field("node_id") is { ValueKind: JsonValueKind.String } text
            ? ProcessDisplay.ParseNode(Text(text)!)
            : new ServerId(Number("node_id"));
        var process = new ProcessAddress(node, Number("process_id"));
        await call.Session.Names.PutAsync(name, process, Text(Field("environment")) ?? Environment(call), stop);
        return Results.Json(ProcessDisplay.Describe(name, process), JsonSerializerOptions.Web, statusCode: StatusCodes.Status201Created);

        JsonElement Field(string field) => body?.GetValueOrDefault(field) ?? default;

        ulong Number(string field) =>
            Field(field) is { ValueKind: JsonValueKind.Number } value && value.TryGetUInt64(out var number) ? number : throw Malformed();
    }

    private static async Task<Dictionary<string, JsonElement>?> ReadAsync(Stream body, CancellationToken stop)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync<Dictionary<string, JsonElement>>(body, cancellationToken: stop);
        }
        catch (JsonException)
        {
            throw Malformed();
        }
    }

    /// <summary>Reads a string field; null if it is absent. A field of another JSON type is rejected, and so is invalid Unicode.</summary>
    private static string? Text(JsonElement field)
    {
        try
        {
            return field.ValueKind == JsonValueKind.Undefined ? null : field.GetString();
        }
        catch (InvalidOperationException)
        {
            throw Malformed();
        }
    }

    private static WetwareException Malformed() =>
        new(
            FailureReason.Invalid,
            "the body must be a JSON object with a text name, the whole numbers node_id and process_id, and optionally a text environment"
        );
}
