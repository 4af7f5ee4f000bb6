using System.Diagnostics.Metrics;
using System.Net;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Cli.Http;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>What scripts, dashboards and other programs can use of this build. It is derived from the compiled product.</summary>
internal static partial class Surface
{
    public static async Task<IReadOnlyList<SurfaceItem>> ReadAsync()
    {
        var packages = Packages(CompiledCode.Program).ToArray();
        IEnumerable<SurfaceItem> all =
        [
            .. CommandSurface.Of(CommandSurface.Root()),
            .. NamedVariables(),
            .. ExitCodes(),
            .. await RoutesAsync(),
            .. Metrics(packages),
            .. GeneratedTypes(packages),
        ];
        return [.. all.Distinct().OrderBy(static item => item.ToString(), StringComparer.Ordinal)];
    }

    private static IEnumerable<Assembly> Packages(Assembly user) =>
        user.GetReferencedAssemblies()
            .Where(static name => name.Name!.StartsWith("Wetware.", StringComparison.Ordinal))
            .Select(Assembly.Load)
            .SelectMany(static package => Packages(package).Append(package))
            .Distinct();

    /// <summary>The variables that are not derived from an option, such as NO_COLOR.</summary>
    private static IEnumerable<SurfaceItem> NamedVariables() =>
        from method in CompiledCode.Program.GetTypes().SelectMany(CompiledCode.Methods)
        from text in CompiledCode.Operands(method).OfType<string>()
        where VariableName().IsMatch(text)
        select new SurfaceItem($"variable {text}");

    private static IEnumerable<SurfaceItem> ExitCodes() =>
        typeof(ExitCode).GetFields().Select(static code => new SurfaceItem($"exit {code.Name}", $"{code.GetRawConstantValue()}"));

    /// <summary>The files of the dashboard are left out, because only its own page loads them.</summary>
    private static async Task<SurfaceItem[]> RoutesAsync()
    {
        using var logs = new LoggerFactory();
        var settings = new HttpSettings(new IPEndPoint(IPAddress.Loopback, 0), NeedsLogin: true, [], null, null);
        await using var server = await HttpServer.StartAsync(settings, logs, CancellationToken.None);
        return
        [
            .. from source in CompiledCode.Captured(server).OfType<IEndpointRouteBuilder>().Single().DataSources
            from endpoint in source.Endpoints.OfType<RouteEndpoint>()
            where !Path.HasExtension(endpoint.RoutePattern.RawText)
            from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? []
            let route = $"{method} {endpoint.RoutePattern.RawText}"
            from item in FieldsOf(route, endpoint).Append(new($"route {route}"))
            select item,
        ];
    }

    private static IEnumerable<SurfaceItem> FieldsOf(string route, RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<Operation>() is { } operation
            ? operation
                .Parameters.Select(parameter => new SurfaceItem($"parameter {route} {parameter.Name}"))
                .Concat(JsonFields.Of($"{route} request", operation.Takes))
                .Concat(JsonFields.Of(route, operation.Returns))
            : JsonFields.Of(route, CompiledCode.Reachable(endpoint.RequestDelegate!, static _ => false), JsonSerializerOptions.Web);

    /// <summary>Each instrument under its name in OpenTelemetry and in Prometheus.</summary>
    private static IEnumerable<SurfaceItem> Metrics(Assembly[] packages)
    {
        var instruments =
            from type in packages.SelectMany(static package => package.GetTypes())
            from field in type.GetFields(CompiledCode.Declared & ~BindingFlags.Instance)
            where (field.FieldType.GetElementType() ?? field.FieldType).IsAssignableTo(typeof(Instrument))
            from instrument in field.GetValue(null) as Instrument[] ?? [(Instrument)field.GetValue(null)!]
            select instrument;
        foreach (var instrument in instruments)
        {
            var kind = instrument.GetType().Name.Split('`')[0].Replace("Observable", "", StringComparison.Ordinal);
            yield return new($"metric {instrument.Meter.Name} {instrument.Name}", $"{kind} {instrument.Unit}".TrimEnd());
            yield return new($"prometheus {PrometheusText.Name(instrument.Name, instrument.Unit ?? "", kind == "Counter")}");
        }
    }

    /// <summary>The generated types are in no PublicAPI file. The test of the released schemas covers their members.</summary>
    private static IEnumerable<SurfaceItem> GeneratedTypes(Assembly[] packages) =>
        from type in packages.SelectMany(static package => package.GetExportedTypes())
        where !type.IsNested && type.Namespace!.Split('.')[^1] is "Generated" or "Wire" or "Schema"
        select new SurfaceItem($"type {type.FullName}");

    [GeneratedRegex("^[A-Z]+(_[A-Z0-9]+)+$", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex VariableName();
}
