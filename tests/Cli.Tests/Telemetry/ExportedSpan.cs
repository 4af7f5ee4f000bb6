namespace Wetware.Cli.Tests.Telemetry;

/// <summary>A span, as received by the collector.</summary>
/// <param name="Node">The <c>service.instance.id</c> of its process.</param>
/// <param name="Trace">Its trace.</param>
/// <param name="Id">Its own id.</param>
/// <param name="Parent">The id of its parent; empty for the root of a trace.</param>
/// <param name="Name">Its name.</param>
/// <param name="Kind">internal, server, client, producer or consumer.</param>
/// <param name="Start">The start time in nanoseconds.</param>
/// <param name="End">The end time in nanoseconds.</param>
/// <param name="Attributes">The attributes by their keys.</param>
/// <param name="IsError">Whether its status is an error.</param>
internal sealed record ExportedSpan(
    string Node,
    string Trace,
    string Id,
    string Parent,
    string Name,
    string Kind,
    ulong Start,
    ulong End,
    IReadOnlyDictionary<string, string> Attributes,
    bool IsError
);
