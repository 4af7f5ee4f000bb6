using System.Numerics;
using Microsoft.AspNetCore.Http;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>A request that <c>HttpGate</c> has authenticated and accepted.</summary>
/// <param name="context">The request and its response.</param>
/// <param name="node">The node.</param>
/// <param name="held">
/// The session of the request's account, which this object owns; null for a request without a token, which uses the node's own session.
/// </param>
/// <param name="rights">The rights of that account; null for a request without a token, which has all rights.</param>
/// <param name="valid">How much longer the request's token is valid.</param>
internal sealed class HttpCall(HttpContext context, WetwareRuntime node, HeldSession? held, SessionRights? rights, TimeSpan valid)
    : IDisposable
{
    public HttpContext Context => context;

    /// <summary>The node. It checks no rights, so routes use <see cref="Session"/> for the data of the cluster.</summary>
    public WetwareRuntime Node => node;

    /// <summary>The capabilities of the caller.</summary>
    public WetwareSession Session { get; } = held is null ? node.Session : new WetwareSession(held);

    /// <summary>The account of the token; none without a login.</summary>
    public PeerId Account => rights?.Account ?? PeerId.None;

    /// <summary>How much longer the login is valid.</summary>
    public TimeSpan Valid => valid;

    /// <summary>Canceled when the caller's rights change.</summary>
    public CancellationToken RightsChanged => rights?.Changed ?? CancellationToken.None;

    public required Requests.HttpMemory Memory { private get; init; }

    /// <summary>Waits until this request may read pages of messages or values.</summary>
    public ValueTask<Requests.HttpMemory.Turn> TakeTurnAsync(CancellationToken stop) =>
        Memory.TakeTurnAsync(Account, Protocol.Queues.QueueLimits.PayloadBytesMax, stop);

    /// <summary>
    /// Whether the dashboard should offer an action to the caller. The session checks the right again when the action is called.
    /// </summary>
    public bool May(string service, string action, string name = "") => rights?.Allows(service, action, name) ?? true;

    /// <summary>
    /// Checks a right of the caller. Use it for data that is read from the node directly, where the session cannot check the right.
    /// </summary>
    /// <exception cref="WetwareException">The caller does not have the right.</exception>
    public void Require(string service, string action) => rights?.Require(service, action, "");

    /// <summary>A parameter from the path or the query.</summary>
    /// <exception cref="WetwareException">It is missing, and has no default.</exception>
    public string Text(string name, string? otherwise = null) =>
        context.Request.RouteValues[name] as string
        ?? context.Request.Query[name].FirstOrDefault(static text => text is { Length: > 0 })
        ?? otherwise
        ?? throw new WetwareException(FailureReason.Invalid, $"the parameter '{name}' is missing");

    /// <summary>A parameter that is a whole number.</summary>
    /// <exception cref="WetwareException">It is missing or malformed.</exception>
    public T Number<T>(string name)
        where T : IBinaryInteger<T>, IMinMaxValue<T> => Value(name, NumberText.Whole<T>);

    /// <summary>A parameter, parsed by the given function.</summary>
    /// <exception cref="WetwareException">It is malformed, or missing without a default.</exception>
    public T Value<T>(string name, Func<string, T> read, string? otherwise = null)
    {
        try
        {
            return read(Text(name, otherwise));
        }
        catch (ValueException failure)
        {
            throw new WetwareException(FailureReason.Invalid, $"the parameter '{name}' {failure.Message}");
        }
    }

    public void Dispose() => held?.Dispose();
}
