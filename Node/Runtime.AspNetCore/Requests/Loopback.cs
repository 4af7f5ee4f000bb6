using System.Net;
using Microsoft.AspNetCore.Http;

namespace Wetware.AspNetCore.Requests;

/// <summary>Hides endpoints from other computers.</summary>
internal static class Loopback
{
    /// <summary>Headers that show a proxy. ASP.NET Core adds X-Original-For when it has replaced the remote address by a forwarded one.</summary>
    private static readonly string[] s_proxyHeaders =
    [
        "Forwarded",
        "Via",
        "X-Forwarded-For",
        "X-Forwarded-Host",
        "X-Original-For",
        "X-Real-IP",
    ];

    public static RequestDelegate Only(RequestDelegate next) =>
        context =>
            Is(context.Connection.RemoteIpAddress)
            && Is(context.Connection.LocalIpAddress)
            && !Array.Exists(s_proxyHeaders, context.Request.Headers.ContainsKey)
                ? next(context)
                : Results.NotFound().ExecuteAsync(context);

    /// <summary>Whether a connection crosses no network. One without an IP address is a Unix socket, a pipe or a test server.</summary>
    public static bool StaysOnHost(ConnectionInfo connection) =>
        connection.LocalIpAddress is not { } local || Is(local) || local.Equals(connection.RemoteIpAddress);

    private static bool Is(IPAddress? address) =>
        address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
